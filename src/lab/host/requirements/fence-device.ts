import { createInstallFix } from '../remedies.ts';
import { isInstalled, type RequirementCheck } from '../requirement.ts';

/**
 * Returns a warning if fence_virtd is not installed, otherwise null. halab's rootless provider uses
 * fence_virtd as the cluster's fence device. Without fence_virtd, fencing is unavailable, but the
 * rest of the lab works.
 */
export const checkFenceDevice: RequirementCheck = async ({ run, os }) =>
  isInstalled(await run(['fence_virtd', '-h']))
    ? null
    : {
        id: 'fence-device',
        title: 'Fence device',
        status: 'warning',
        found: 'fence_virtd is not installed',
        needed: 'fence_virtd (only for fencing)',
        fix: createInstallFix(['fence-virtd'], os),
      };
