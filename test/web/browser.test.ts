import { expect, it } from 'vitest';
import { findBrowserOpener } from '../../src/web/browser.ts';

// test/e2e/web/opening.browser.ts tests actually opening the browser.

it.each([
  ['under X', true, 'linux', { DISPLAY: ':0' }, 'xdg-open'],
  ['under Wayland', true, 'linux', { WAYLAND_DISPLAY: 'wayland-0' }, 'xdg-open'],
  ['on a Mac', true, 'darwin', {}, 'open'],
  ['on a console', true, 'linux', { DISPLAY: '' }, null],
  ['in a script', false, 'linux', { DISPLAY: ':0' }, null],
  ['over ssh -X', true, 'linux', { DISPLAY: 'localhost:10', SSH_CONNECTION: 'a 1 b 22' }, null],
  ['over ssh to a Mac', true, 'darwin', { SSH_TTY: '/dev/ttys001' }, null],
])('chooses the browser opener %s', (_, isTerminal, platform, env, opener) => {
  expect(findBrowserOpener({ isTerminal, platform, env })).toBe(opener);
});
