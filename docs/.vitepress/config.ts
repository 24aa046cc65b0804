import { readdirSync, readFileSync } from 'node:fs';
import { defineConfig } from 'vitepress';

const docsDir = new URL('../', import.meta.url);

/** Returns a sidebar section. Each page is listed under the text of its first heading. */
const createSection = (text: string, pages: string[], collapsed = false) => ({
  text,
  collapsed,
  items: pages.map((page) => ({
    text: /^# (.*)/m.exec(readFileSync(new URL(`${page}.md`, docsDir), 'utf8'))?.[1] ?? page,
    link: `/${page}`,
  })),
});

const designNotes = readdirSync(new URL('design', docsDir)).map(
  (file) => `design/${file.replace(/\.md$/, '')}`,
);

// `npm run docs` generates the lesson pages and this list.
const courses = JSON.parse(readFileSync(new URL('lessons/sidebar.json', docsDir), 'utf8'));

export default defineConfig({
  title: 'halab',
  description: 'A hands-on course in Linux high availability',
  markdown: {
    // Pages describe lesson variables such as {{vip}}, which Vue would otherwise evaluate.
    config(md) {
      // In the repository, a link to a lesson leads to its source. Here it leads to its page.
      const normalizeLink = md.normalizeLink;
      md.normalizeLink = (url) =>
        normalizeLink(url.replace(/^(?:\.\.\/)+(lessons\/.+)\/lesson\.md$/, '/$1.md'));
      const renderCode = md.renderer.rules.code_inline;
      md.renderer.rules.code_inline = (tokens, index, ...rest) => {
        tokens[index]?.attrSet('v-pre', '');
        return renderCode?.(tokens, index, ...rest) ?? '';
      };
      const renderBlock = md.renderer.rules.code_block;
      md.renderer.rules.code_block = (...args) =>
        `<div v-pre class="language-text">${renderBlock?.(...args)}</div>`;
    },
  },
  themeConfig: {
    search: { provider: 'local' },
    sidebar: [
      createSection('Learners', [
        'learners/install',
        'learners/getting-started',
        'learners/lessons',
        'help/lab',
        'help/incidents',
        'help/exams',
        'learners/troubleshooting',
        'learners/upgrade-and-uninstall',
        'learners/glossary',
        'learners/syllabus',
        'learners/failover-times',
        'help/vagrant',
      ]),
      { text: 'Lessons', items: courses },
      createSection('Instructors', [
        'instructors/classroom',
        'instructors/operations',
        'instructors/kubernetes',
        'instructors/workshop',
        'help/boxes',
        'help/images',
      ]),
      createSection('Course authors', [
        'authors/writing-a-course',
        'authors/lesson-format',
        'authors/checks',
        'authors/topology',
        'authors/incidents',
        'authors/exams',
        'help/courses',
      ]),
      createSection('CI', ['help/scenarios', 'ci/scenario-format', 'ci/survival', 'ci/index']),
      createSection('Reference', ['reference/commands', 'tested']),
      createSection('Contributors', ['architecture', 'contributors/testing']),
      createSection('Design notes', designNotes, true),
    ],
  },
});
