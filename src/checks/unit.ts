import * as z from 'zod';
import type { ReachableMachine } from '../cluster/state.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { normalizeUnitName } from './agents/service.ts';
import { defineCheck } from './check.ts';
import { machineSelectorSchema } from './machine-selector.ts';
import { checkEachMachine, getCheckedMachines, resolveMachineNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { type CheckResult, failed, misconfigured, passed, unknown } from './verdict.ts';

const schema = z
  .strictObject({
    name: z.string().regex(/^[\w@.:-]+$/, 'expected the name of a systemd unit'),
    active: z.boolean().optional(),
    enabled: z.boolean().optional(),
    on: machineSelectorSchema,
  })
  .refine(
    ({ active, enabled }) => active !== undefined || enabled !== undefined,
    'expected the key "active", the key "enabled", or both',
  );

/** The spec with the full unit name and the selected machines. */
type Requirement = {
  unit: string;
  machines: string[];
  active: boolean | undefined;
  enabled: boolean | undefined;
};
type UnitState = Strings<'machine' | 'unit' | 'state'>;

function formatRequirement({ unit, machines, active, enabled }: Requirement): string {
  const conditions = [
    ...(active === undefined ? [] : [active ? 'is running' : 'is not running']),
    ...(enabled === undefined ? [] : [enabled ? 'starts at boot' : 'does not start at boot']),
  ];
  return `${unit} ${formatList(conditions)} on ${formatList(machines)}`;
}

const message = defineMessages({
  'unit.expected': formatRequirement,
  'unit.ok': (requirement: Requirement) => `${formatRequirement(requirement)}.`,
  'unit.state-unknown': ({
    machine,
    unit,
    error,
  }: Strings<'machine' | 'unit'> & { error: string | null }) =>
    `The state of ${unit} on ${machine} is not known${error === null ? '' : `: ${error}`}.`,
  'unit.not-found': ({ machine, unit }: Strings<'machine' | 'unit'>) =>
    `On ${machine}, the required unit ${unit} does not exist.`,
  'unit.running': ({ machine, unit }: Strings<'machine' | 'unit'>) =>
    `On ${machine}, ${unit} is running, but it should be stopped.`,
  'unit.not-running': ({ machine, unit, state }: UnitState) =>
    `On ${machine}, ${unit} is ${state}, but it should be running.`,
  'unit.enabled': ({ machine, unit, state }: UnitState) =>
    `On ${machine}, ${unit} is ${state}, but it should not start at boot.`,
  'unit.not-enabled': ({ machine, unit, state }: UnitState) =>
    `On ${machine}, ${unit} ${state === '' ? 'has no unit file to enable' : `is ${state}`}, but it should start at boot.`,
});

/** Checks whether a systemd unit is running, whether it starts at boot, or both. */
export const unitCheck = defineCheck(schema, {
  describe: (spec, machines) => message('unit.expected', toRequirement(spec, machines)),
  getMachines: getCheckedMachines,
  evaluate(spec, context) {
    const requirement = toRequirement(spec, context.machines);
    const problem = checkEachMachine(context, requirement.machines, (machine) =>
      checkUnit(machine, requirement),
    );
    return problem ?? passed(message('unit.ok', requirement));
  },
});

const toRequirement = (
  { name, on, active, enabled }: z.infer<typeof schema>,
  machines: readonly Machine[],
): Requirement => ({
  unit: normalizeUnitName(name),
  machines: resolveMachineNames(on, machines),
  active,
  enabled,
});

/**
 * Checks whether a systemd unit on one machine is running and whether it is enabled. Returns null
 * if the unit is in the required state. Returns a result if the state differs or could not be
 * read.
 */
function checkUnit(
  { name: machine, units, problems }: ReachableMachine,
  { unit, active, enabled }: Requirement,
): CheckResult | null {
  const actual = units[unit];
  if (actual === undefined) {
    const error = problems.find(({ part }) => part === 'units')?.message ?? null;
    return unknown(message('unit.state-unknown', { machine, unit, error }));
  }
  if (actual.load === 'not-found' && (active === true || enabled === true))
    return failed(message('unit.not-found', { machine, unit }));
  const isActive = actual.active === 'active';
  if (active === false && isActive) return failed(message('unit.running', { machine, unit }));
  if (active === true && !isActive)
    return failed(message('unit.not-running', { machine, unit, state: actual.active }));
  // A unit that is "enabled-runtime" is disabled again after a reboot.
  if (enabled === undefined || (actual.enabled === 'enabled') === enabled) return null;
  return misconfigured(
    message(enabled ? 'unit.not-enabled' : 'unit.enabled', {
      machine,
      unit,
      state: actual.enabled,
    }),
  );
}
