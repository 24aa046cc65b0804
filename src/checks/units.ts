import { getAgentUnits } from './agents/index.ts';
import { normalizeUnitName } from './agents/service.ts';
import type { CheckSpec } from './index.ts';

/** Lists the systemd units that checks depend on, each with its suffix, as in "apache2.service". */
export const listCheckUnits = (checks: readonly CheckSpec[]): string[] => [
  ...new Set(
    checks.flatMap(({ unit, resource }) => [
      ...(unit === undefined ? [] : [normalizeUnitName(unit.name)]),
      ...(resource === undefined ? [] : getAgentUnits(resource.agent, resource.with)),
    ]),
  ),
];
