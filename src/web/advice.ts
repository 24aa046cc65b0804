import { messages } from '../app/live/messages.ts';
import { findHalabCommands, halabCommandPattern } from '../course/text/host-commands.ts';

// Errors, verdicts and notes suggest halab commands, and many reach the page from another process or
// from a saved file. The page therefore translates the commands when it receives them.

const { advice } = messages;

/** The part of the page that does the work of each command. */
const controls: readonly (readonly [RegExp, string])[] = [
  [/^up$/, advice.button(messages.startMachines)],
  [/^reset\b/, advice.button(messages.reset)],
  [/^(incident )?check\b/, advice.button(messages.check)],
  [/^drill --return/, advice.button(messages.coldStart.returnToWork)],
  [/^drill\b/, advice.button(messages.runDrill)],
  [/^challenge start/, advice.button(messages.challenge.start)],
  [/^challenge end/, advice.button(messages.challenge.end)],
  [/^learn$/, advice.button(messages.startLesson)],
  [/^(lessons|learn)\b/, advice.button(messages.lessons)],
  [/^(status|watch)\b/, advice.labStatus],
  [/^exam give-up/, advice.button(messages.incidents.giveUp)],
  [/^(incident|exam) (start|list)/, advice.tickets],
  [/^(incident|exam) /, advice.thisPage],
];

function findControl(args: string): string | undefined {
  const [, machine, command] = /^shell (\S+)(?: -- (.*))?/.exec(args) ?? [];
  if (machine !== undefined) return advice.terminal(machine, command);
  return controls.find(([pattern]) => pattern.test(args))?.[1];
}

/** Matches a halab command with its quotes, and with the verb or colon that introduces it. */
const suggestion = new RegExp(
  `(\\b[Rr]un(?:ning)?:? |: |^)?["\`]?${halabCommandPattern.source}["\`]?`,
  'g',
);

/** Matches advice that needs a shell on the host, but no halab command. */
const hostAdvice = /\bHALAB_[A-Z]|\(ulimit |: rm /;

function adaptSentence(sentence: string): string {
  const commands = findHalabCommands(sentence);
  if (hostAdvice.test(sentence) || commands.some((args) => findControl(args) === undefined))
    return advice.hostOnly;
  if (commands.length === 0) return sentence;
  const adapted = sentence.replace(
    suggestion,
    (_, lead: string | undefined, args: string, offset) => {
      const verb =
        offset === 0
          ? 'Use '
          : lead === ': '
            ? ': use '
            : lead?.startsWith('running')
              ? 'using '
              : 'use ';
      return `${lead === undefined && offset > 0 ? '' : verb}${findControl(args)}`;
    },
  );
  return adapted.endsWith('.') ? adapted : `${adapted}.`;
}

const adaptLine = (line: string): string =>
  line
    .split(/(?<=\.) (?=[A-Z])/)
    .map(adaptSentence)
    .filter(
      (sentence, index, all) => sentence !== advice.hostOnly || all.lastIndexOf(sentence) === index,
    )
    .join(' ')
    .replace(
      /\b([Rr])(?:un the (?:\w+ )?command again|epeat the command that failed)/g,
      (_, first) => (first === 'R' ? 'Try again' : 'try again'),
    );

/** The fields that hold a course's Markdown or scripts, which must stay as the author wrote them. */
const courseFields = new Set([
  'lesson',
  'hint',
  'hints',
  'solution',
  'ticket',
  'debrief',
  'markdown',
  'html',
]);

/**
 * Returns a copy of JSON data whose texts name the page's controls instead of halab commands. A
 * sentence with a command that the page cannot replace becomes a pointer to the instructor.
 */
export function adaptAdvice<Data>(data: Data): Data {
  if (typeof data === 'string') return data.replace(/^[^>\n].*/gm, adaptLine) as Data;
  if (Array.isArray(data)) return data.map(adaptAdvice) as Data;
  if (typeof data !== 'object' || data === null) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [
      key,
      courseFields.has(key) ? value : adaptAdvice(value),
    ]),
  ) as Data;
}
