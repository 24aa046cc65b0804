import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { getCourseDir } from '../../src/course/model/courses.ts';

// ocf:heartbeat:apache sends SIGKILL only to processes that match `$HTTPD.*$CONFIGFILE`. If none
// matches, the stop of a hung server fails and Pacemaker fences the node.
it('starts Apache with a command line that the resource agent can kill', () => {
  const script = readFileSync(join(getCourseDir('pacemaker'), 'files/restart-apache'), 'utf8');
  expect(script).toMatch(/^\s*\/usr\/sbin\/apache2 .*\/srv\/data\/apache\/apache2\.conf$/m);
});
