/** Commands of halab's that are about one lab: typed without its name, they would be about the lab "default". */
const aboutOneLab = [
  'up',
  'down',
  'destroy(?! --all)',
  'status',
  'lessons',
  'learn',
  'check',
  'hint',
  'solution',
  'watch',
  'shell',
  'drill',
  'desk',
  'fault',
  'reset',
  'checkpoint',
  'report',
].join('|');

/** The others. */
const aboutNone = [
  'destroy',
  'courses',
  'course',
  'words',
  'doctor',
  'command',
  'completion',
  'smoke',
  'box',
  'lesson',
  'help',
].join('|');

/** "halab up", "halab --yes reset", not "halab destroy --lab other"; and "halab" alone where a command is told ("Start: halab"). */
const command = new RegExp(
  `\\bhalab(?= (?:--yes )?(?:${aboutOneLab})\\b(?! --lab ))|(?<=: )halab(?=[.,;]?(?:$|\\n))(?!\\s*--lab)`,
  'g',
);

/** The text with the lab's name in every command of halab's that would else be about the lab "default". */
export const labInCommands = (text: string, lab: string): string =>
  lab === 'default' ? text : text.replace(command, `halab --lab ${lab}`);

/** "halab" where a command is told, whichever lab that is about. */
const anyCommand = new RegExp(
  `\\bhalab(?= (?:--yes |--lab \\S+ )*(?:${aboutOneLab}|${aboutNone})\\b| --help\\b)|(?<=: )halab(?=(?: --lab \\S+)?[.,;]?(?:$|\\n))`,
  'g',
);

/** The text for who has a clone of halab and no command of that name yet: its commands are typed by npm. */
export const byNpm = (text: string): string =>
  text.replace(anyCommand, (name, at: number) =>
    text[at + name.length] === ' ' ? 'npm start --' : 'npm start',
  );

let lab = 'default';
let isByNpm = false;

/** Says once, at the start, which lab this run of halab is about. One that cannot be a name is refused later on. */
export function nameLab(name: string): void {
  if (/^[a-z][a-z0-9-]*$/.test(name)) lab = name;
}

/** The lab that this run of halab is about. */
export const labOfThisRun = (): string => lab;

/** Says whether this run of halab was started by npm, and no shell finds a command "halab". */
export function tellByNpm(whether: boolean): void {
  isByNpm = whether;
}

/** The text as a person is to read it: its commands can be typed as they stand. */
export function typeable(text: string): string {
  const named = labInCommands(text, lab);
  return isByNpm ? byNpm(named) : named;
}
