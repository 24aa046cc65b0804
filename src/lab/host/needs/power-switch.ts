import { type Examination, started } from '../examination.ts';
import { installFix } from '../fix-of.ts';

/** Through fence_virtd the nodes of a rootless lab turn each other off. All else works without. */
export const powerSwitch: Examination = async ({ run, os }) =>
  started(await run(['fence_virtd', '-h']))
    ? null
    : {
        id: 'power-switch',
        title: 'Power switch of the nodes',
        status: 'warning',
        found: 'no fence_virtd',
        needed: 'fence_virtd, for fencing only',
        fix: installFix(['fence-virtd'], os),
      };
