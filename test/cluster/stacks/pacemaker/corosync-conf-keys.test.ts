import { expect, it } from 'vitest';
import { parseCorosyncConf } from '../../../../src/cluster/stacks/pacemaker/parse/corosync-conf.ts';

it('does not mistake the key "constructor" for one with restricted values', () => {
  expect(() => parseCorosyncConf('constructor: 1\n')).not.toThrow();
});
