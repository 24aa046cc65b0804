import * as z from 'zod';
import type { ClusterState } from '../cluster/state.ts';
import { summarizeOutput } from '../util/excerpt.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { placementSchema } from './machine-selector.ts';
import { checkEachName, getCheckedMachines, requireMachine } from './machines.ts';
import { defineMessages, type Message, type Strings, toMessage } from './messages.ts';
import { isValidPattern, testPattern } from './pattern.ts';
import {
  type CheckResult,
  failed,
  findWorst,
  isCheckResult,
  passed,
  undecidable,
  unknown,
} from './verdict.ts';

const text = z.string().trim().min(1);

const schema = z.strictObject({
  /** The requirement as the learner reads it, without a full stop. */
  description: text,
  run: text,
  on: placementSchema,
  matches: text
    .refine((pattern) => isValidPattern(pattern), 'expected a JavaScript regular expression')
    .optional(),
  exit: z.number().int().min(0).default(0),
});

type Spec = z.infer<typeof schema>;

/** The matching machines, grouped by their output. */
type Match = { groups: { machines: string[]; output: string }[] };

const formatOutput = (output: string): string => (output === '' ? 'no output' : `"${output}"`);
/** Adds a full stop, unless the text ends with a quoted sentence. */
const endSentence = (text: string): string => (text.endsWith('."') ? text : `${text}.`);
const formatMatch = ({ groups }: Match): string =>
  groups
    .map(({ machines, output }) =>
      endSentence(`On ${formatList(machines)}: ${formatOutput(output)}`),
    )
    .join(' ');

const message = defineMessages({
  'command.expected': ({ description }: Strings<'description'>) => description,
  'command.matched': formatMatch,
  'command.unwanted-match': formatMatch,
  'command.several-matches': (match: Match) =>
    `${formatMatch(match)} Only one node should produce this output.`,
  'command.mismatch': ({
    machine,
    output,
    exitCode,
  }: Strings<'machine' | 'output'> & { exitCode: number }) => {
    // A script that explains its failure in a sentence exits with 1, which adds nothing.
    const isExplained = exitCode === 0 || (exitCode === 1 && output.endsWith('.'));
    const code = isExplained ? '' : ` (exit code ${exitCode})`;
    return endSentence(`On ${machine}: ${formatOutput(output)}${code}`);
  },
  'command.no-match': ({ results }: { results: Message[] }, { format }) =>
    results.map(format).join(' '),
  'command.timed-out': ({ machine }: Strings<'machine'>) =>
    `This check's shell command timed out on ${machine}.`,
  'command.not-run': ({ machine }: Strings<'machine'>) =>
    `halab has no result for this check's shell command, because the command did not run on ${machine}.`,
  'command.pattern-timed-out': ({ machine, pattern }: Strings<'machine' | 'pattern'>) =>
    `The output from ${machine} could not be checked, because matching the regular expression ${pattern} takes too long. This is a bug in the lesson.`,
});

/** The result of the command on one machine. Only a match has no check result. */
type Result =
  | { readonly kind: 'match'; readonly machine: string; readonly output: string }
  | { readonly kind: 'mismatch' | 'down' | 'undecided'; readonly checkResult: CheckResult };

/**
 * Checks a command's exit code and output on the selected machines.
 *
 * `one-node` and `nowhere` skip machines that are known to be down, so that they work while a drill
 * has a node powered off. Any other machine without a result might have matched.
 */
export const commandCheck = defineCheck(schema, {
  describe: ({ description }) => message('command.expected', { description }),
  // One machine can decide the result, whatever the others would have answered.
  handlesMissingEvidence: true,
  getMachines: getCheckedMachines,
  getCommands: (spec, machines) => [{ run: spec.run, on: getCheckedMachines(spec, machines) }],
  evaluate(spec, { state, machines }) {
    const names = getCheckedMachines(spec, machines);
    const results = names.map((name) => getResult(spec, name, state));
    const matches = results.filter((result) => result.kind === 'match');
    const others = results.filter((result) => result.kind !== 'match');
    const match = {
      groups: [...new Set(matches.map(({ output }) => output))].map((output) => ({
        machines: matches
          .filter((result) => result.output === output)
          .map(({ machine }) => machine),
        output,
      })),
    };
    const matched = passed(message('command.matched', match));
    const worst = findWorst(others.map(({ checkResult }) => checkResult));
    if (spec.on !== 'nowhere' && spec.on !== 'one-node') {
      const mismatch = checkEachName({ state, machines }, names, (name) => {
        const result = results[names.indexOf(name)];
        return result?.kind === 'mismatch' ? result.checkResult : null;
      });
      return mismatch ?? worst ?? matched;
    }
    if (spec.on === 'nowhere' && matches.length > 0) {
      return failed(message('command.unwanted-match', match));
    }
    if (matches.length > 1) return failed(message('command.several-matches', match));
    const undecided = others.find(({ kind }) => kind === 'undecided')?.checkResult;
    if (undecided !== undefined) return undecided;
    if (matches.length === 1) return matched;
    const noMatch = message('command.no-match', {
      results: others.map(({ checkResult }) => toMessage(checkResult)),
    });
    if (worst !== undefined && others.every(({ kind }) => kind === 'down')) return worst;
    return spec.on === 'nowhere' ? passed(noMatch) : failed(noMatch);
  },
});

function getResult({ run, matches, exit }: Spec, name: string, state: ClusterState): Result {
  const undecided = (reason: Message): Result => ({
    kind: 'undecided',
    checkResult: unknown(reason),
  });
  const machine = requireMachine(state, name);
  if (isCheckResult(machine)) {
    const polled = state.machines[name];
    const isDown = polled?.reachable === false && polled.down !== undefined;
    return { kind: isDown ? 'down' : 'undecided', checkResult: machine };
  }
  const result = machine.commandOutputs[run];
  if (result === undefined) return undecided(message('command.not-run', { machine: name }));
  const { exitCode } = result;
  if (exitCode === null) return undecided(message('command.timed-out', { machine: name }));
  const isMatch =
    exitCode === exit && (matches === undefined || testPattern(matches, result.output));
  if (isMatch === null) {
    const reason = message('command.pattern-timed-out', { machine: name, pattern: matches ?? '' });
    return { kind: 'undecided', checkResult: undecidable(reason) };
  }
  const output = summarizeOutput(result.output);
  if (isMatch) return { kind: 'match', machine: name, output };
  return {
    kind: 'mismatch',
    checkResult: failed(message('command.mismatch', { machine: name, output, exitCode })),
  };
}
