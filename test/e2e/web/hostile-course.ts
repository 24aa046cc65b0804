import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getAddedCoursesDir } from '../../../src/course/model/courses.ts';

/**
 * Returns Markdown and HTML attack payloads. Scripts set `hasRun`, and fetches go to `elsewhere`.
 */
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
    `<a href="/api/actions/reset">bait</a> <a href="${elsewhere.replace('http:', '')}/link">bait</a>`,
    `<a href="https://docs.invalid/" target="_self" rel="opener" ping="${elsewhere}/ping">a link</a>`,
    `<iframe src="${elsewhere}/frame"></iframe><iframe srcdoc="<script>parent.${run}</script>"></iframe>`,
    `<object data="${elsewhere}/object"></object><embed src="${elsewhere}/embed">`,
    `<form action="${elsewhere}/form"><input name="password" autofocus onfocus="${run}"><button>Go on</button></form>`,
    '- [x] a box to tick',
    `<style>@import "${elsewhere}/import"; h1 { color: red }</style>`,
    `<link rel="stylesheet" href="${elsewhere}/style"><link rel="preconnect" href="${elsewhere}">`,
    `<p style="position:fixed;inset:0;background:url(${elsewhere}/ground)">Type your password</p>`,
    '<p class="connection-lost" id="terminals" popover>The web UI has stopped</p><dialog open>Go on</dialog>',
    '<p role="alert" aria-label="Type your password" aria-owns="terminals" data-any="1">all is well</p>',
    `![a picture](${elsewhere}/markdown)`,
    `<video poster="${elsewhere}/poster"><source src="${elsewhere}/video"></video>`,
    `<table background="${elsewhere}/table"><tr><td>a cell</td></tr></table>`,
    `<meta http-equiv="refresh" content="0;url=${elsewhere}/refresh"><base href="${elsewhere}/">`,
    `<svg onload="${run}"><image href="${elsewhere}/svg"/><animate onbegin="${run}" attributeName="x" dur="1s"/></svg>`,
    // These two are mutation XSS: they change meaning when the HTML is parsed a second time.
    `<math><mtext><table><mglyph><style><img src="x" onerror="${run}"></style></mglyph></table></mtext></math>`,
    `<noscript><p title="</noscript><img src=x onerror=${run}>"></p></noscript>`,
  ];
}

/**
 * Installs the one-lesson course "hostile", with `plain` in every plain-text field and `markdown`
 * in every Markdown field.
 */
export function addHostileCourse(plain: string, markdown: string): void {
  const dir = join(getAddedCoursesDir(), 'hostile');
  mkdirSync(join(dir, 'trap'), { recursive: true });
  // JSON is valid YAML.
  const write = (file: string, content: object): void =>
    writeFileSync(join(dir, file), JSON.stringify({ format: 1, title: plain, ...content }));
  const checks = [{ command: { description: plain, on: 'node1', run: 'true', matches: 'never' } }];
  const solution = ['<!-- solution -->', '```', `node1$ true # ${plain}`, '```', '<!-- end -->'];
  write('course.yaml', { track: 'hostile', lessons: ['trap'] });
  write('trap/lesson.yaml', {
    ...{ id: 'trap', minutes: 5, machines: 2, requires: [], entry: [], manPages: ['crm_mon(8)'] },
    tasks: [{ id: 'task', title: plain, checks, hints: [markdown] }],
    drills: [
      // biome-ignore lint/suspicious/noThenProperty: `then` is a lesson key, and this is no promise.
      { id: 'drill', title: plain, fault: { 'power-off': 'node2' }, then: checks, after: checks },
    ],
    takeaways: [markdown],
  });
  writeFileSync(
    join(dir, 'trap', 'lesson.md'),
    [
      '',
      ['<!-- task: task -->', ...solution].join('\n'),
      '<!-- drill: drill -->',
      '<!-- summary -->',
    ]
      .map((marker) => `${marker}\n\n${markdown}`)
      .join('\n\n'),
  );
}
