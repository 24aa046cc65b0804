import { diagnose } from '../../app/diagnosis/diagnose.ts';
import { readVitals } from '../../app/diagnosis/vitals.ts';
import { overdue } from '../../app/session/standing.ts';
import { observe } from '../../cluster/observe.ts';
import { type Finding, isBlocking, isToMend } from '../../lab/host/findings.ts';
import { createStubLab, type Lab, labExists, readLab } from '../../lab/lab.ts';
import { providerOf, usualProvider } from '../../lab/providers/index.ts';
import type { ProviderName } from '../../lab/providers/names.ts';
import type { Provider } from '../../lab/providers/provider.ts';
import { sshShell } from '../../lab/ssh.ts';
import { timeOfDay } from '../../util/clock.ts';
import { ExitCode } from '../../util/errors.ts';
import { runLocally } from '../../util/local-runner.ts';
import { renderFindings } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayJson, sayWhatStands } from './context.ts';
import { interruption } from './ctrl-c.ts';
import { agreeTo, mend, readiness } from './make-ready.ts';
import { withProgress } from './with-progress.ts';

/**
 * Shows what this computer has and lacks, and mends it on consent; where there is a lab, also what is
 * wrong with its machines and its cluster. Exit code 3 when this computer lacks something at the end.
 */
export async function doctor(
  global: GlobalOptions,
  options: { fix: boolean; provider?: ProviderName; json: boolean },
): Promise<ExitCode> {
  const signal = interruption();
  const name = labName(global);
  const lab = labToLookAt(name, options.provider);
  const found = await readiness(lab, signal);
  let findings: readonly Finding[] = found.findings;
  if (!options.json) say(renderFindings(findings));
  if (options.fix && findings.some(isToMend)) {
    if (!options.json) for (const text of found.plan.manual) say(`\n${text}`);
    if (found.sentence !== null && (global.yes || (await agreeTo(found.sentence)))) {
      findings = await withProgress(options.json, (emit) => mend(lab, found.plan, emit, signal));
      if (!options.json) say(`\n${renderFindings(findings)}`);
    }
  }
  const ready = !findings.some(isBlocking);
  // Before the machines are asked, which may fail.
  if (!options.json) sayWhatStands(lab);
  const ofLab = [
    ...overdueFaults(lab),
    ...(ready && lab.record.complete ? await diagnosisOf(lab) : []),
  ];
  if (!options.json && ofLab.length > 0) say(`\nThe lab "${name}":\n${renderFindings(ofLab)}`);
  const { standing, checkpointing } = lab.record;
  if (options.json) sayJson({ ready, findings, lab: ofLab, standing, checkpointing });
  else if (ready) say(`\nThis computer can run a lab. Start: ${startOf(lab)}`);
  else if (!options.fix)
    say(`\nMend it: ${['halab doctor --fix', ...providerOption(options.provider)].join(' ')}`);
  return ready ? ExitCode.success : ExitCode.error;
}

/** The lab, or one that there is not yet; one of another provider when that is asked for. */
function labToLookAt(name: string, provider: ProviderName | undefined): Lab {
  const lab = labExists(name) ? readLab(name) : null;
  if (lab !== null && (provider === undefined || provider === lab.record.provider)) return lab;
  return createStubLab(name, { provider: provider ?? usualProvider() });
}

const providerOption = (provider: ProviderName | undefined): string[] =>
  provider === undefined || provider === usualProvider() ? [] : [`--provider ${provider}`];

/** What starts such a lab: the guided course, once the lab's provider is known or the usual one. */
const startOf = ({ record }: Lab): string =>
  (labExists(record.name) && readLab(record.name).record.provider === record.provider) ||
  record.provider === usualProvider()
    ? 'halab'
    : `halab up --provider ${record.provider}`;

/** The faults that were to end by themselves, and whose end nobody has noted. */
const overdueFaults = ({ record }: Lab): Finding[] =>
  overdue(record, new Date()).map(({ kind, machine, until }) => ({
    id: `fault-${kind}-${machine}`,
    title: machine,
    status: 'warning',
    found: `has the fault ${kind}, which was to end by itself at ${until === null ? '' : timeOfDay(until)}`,
    needed: 'a fault that has ended',
    fix: {
      explain: 'halab has not noted its end: undo it, which does no harm when it has ended.',
      packages: [],
      commands: [`halab fault --undo ${kind} ${machine}`],
    },
  }));

/** The finding for a lab whose provider is not prepared. */
export function noSwitch({ noPowerSwitch }: Pick<Provider, 'noPowerSwitch'>): Finding {
  const hasTwo = noPowerSwitch === null;
  return {
    id: 'switches',
    title: hasTwo ? 'Switches' : 'Switch',
    status: 'warning',
    found: hasTwo
      ? "the switch of the cluster network or that of the nodes' power does not run, or has lost a line"
      : 'the switch of the cluster network does not run',
    needed: hasTwo ? 'both' : 'a switch between the machines',
    fix: {
      explain: `Any command that works on the cluster mends ${hasTwo ? 'them' : 'it'}.`,
      packages: [],
      commands: ['halab up'],
    },
  };
}

/** What is wrong with a lab. Mends nothing. */
async function diagnosisOf(lab: Lab): Promise<Finding[]> {
  const shell = sshShell(lab, runLocally);
  const provider = providerOf(lab, runLocally);
  const around = provider.isPrepared() ? [] : [noSwitch(provider)];
  const [power, state, vitals] = await Promise.all([
    provider.states(),
    observe(shell, lab.machines),
    readVitals(shell, lab.machines),
  ]);
  return [...around, ...diagnose({ machines: lab.machines, power, state, vitals })];
}
