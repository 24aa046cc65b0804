import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addedCoursesFolder } from '../../../src/course/courses.ts';

/** What a stranger might write, in markdown and HTML. What runs sets `hasRun`; what is fetched comes from `elsewhere`. */
export function attacks(elsewhere: string): string[] {
  const run = 'window.hasRun=true';
  return [
    `<img src="${elsewhere}/picture" onerror="${run}">`,
    `<script>${run}</script><script src="${elsewhere}/script"></script>`,
    `<details open ontoggle="${run}">more</details>`,
    `<p onclick="${run}" onmouseover="${run}">touch me</p>`,
    `[bait](javascript:${run})`,
    `<a href=" jAva&#9;script:${run}">bait</a>`,
    `<a href="data:text/html,<script>${run}</script>">bait</a>`,
    `<a href="/do/reset">bait</a> <a href="${elsewhere.replace('http:', '')}/link">bait</a>`,
    `<a href="https://docs.invalid/" target="_self" rel="opener" ping="${elsewhere}/ping">a link</a>`,
    `<iframe src="${elsewhere}/frame"></iframe><iframe srcdoc="<script>parent.${run}</script>"></iframe>`,
    `<object data="${elsewhere}/object"></object><embed src="${elsewhere}/embed">`,
    `<form action="${elsewhere}/form"><input name="password" autofocus onfocus="${run}"><button>Go on</button></form>`,
    '- [x] a box to tick',
    `<style>@import "${elsewhere}/import"; h1 { color: red }</style>`,
    `<link rel="stylesheet" href="${elsewhere}/style"><link rel="preconnect" href="${elsewhere}">`,
    `<p style="position:fixed;inset:0;background:url(${elsewhere}/ground)">Type your password</p>`,
    '<p class="lost" id="terminals" popover>The desk has ended</p><dialog open>Go on</dialog>',
    '<p role="alert" aria-label="Type your password" aria-owns="terminals" data-any="1">all is well</p>',
    `![a picture](${elsewhere}/markdown)`,
    `<video poster="${elsewhere}/poster"><source src="${elsewhere}/video"></video>`,
    `<table background="${elsewhere}/table"><tr><td>a cell</td></tr></table>`,
    `<meta http-equiv="refresh" content="0;url=${elsewhere}/refresh"><base href="${elsewhere}/">`,
    `<svg onload="${run}"><image href="${elsewhere}/svg"/><animate onbegin="${run}" attributeName="x" dur="1s"/></svg>`,
    // These two are another thing when they are read for the second time.
    `<math><mtext><table><mglyph><style><img src="x" onerror="${run}"></style></mglyph></table></mtext></math>`,
    `<noscript><p title="</noscript><img src=x onerror=${run}>"></p></noscript>`,
  ];
}

/** Adds the course "hostile" of one lesson, which has `plain` wherever a text stands as it is, and `markdown` everywhere else. */
export function addHostileCourse(plain: string, markdown: string): void {
  const folder = join(addedCoursesFolder(), 'hostile');
  mkdirSync(join(folder, 'trap'), { recursive: true });
  // JSON is YAML.
  const write = (file: string, content: object): void =>
    writeFileSync(join(folder, file), JSON.stringify({ format: 1, title: plain, ...content }));
  const checks = [{ answer: { what: plain, on: 'node1', run: 'true', says: 'never' } }];
  const solution = { both: [{ on: 'node1', run: `# ${plain}` }] };
  const hints = [markdown, '```\nnode1$ true\n```'];
  write('course.yaml', { track: 'hostile', lessons: ['trap'] });
  write('trap/lesson.yaml', {
    ...{ id: 'trap', minutes: 5, machines: 2, requires: [], entry: [], pages: ['crm_mon(8)'] },
    tasks: [{ id: 'task', title: plain, checks, hints, solution }],
    drills: [
      // biome-ignore lint/suspicious/noThenProperty: the lessons' own word; a list is no promise
      { id: 'drill', title: plain, fault: { 'power-off': 'node2' }, then: checks, after: checks },
    ],
    knows: [markdown],
  });
  writeFileSync(
    join(folder, 'trap', 'lesson.md'),
    [markdown, '<!-- task: task -->', markdown, '<!-- drill: drill -->', markdown].join('\n\n'),
  );
}
