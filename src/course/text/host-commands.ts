// A learner in a classroom has no shell on the host, so a browser shows no halab commands.

/** A list is needed to tell "halab status" from "halab waits". A test compares it with the CLI. */
const subcommands = `box challenge check checkpoint classroom completion course courses desk destroy
  demo detail doctor down drill exam fault flavour glossary help hint image incident install-cli
  learn lesson lessons report reset scenario shell smoke solution ssh-config status suspend up
  vagrant walk-through watch`;

/**
 * Matches a command line in any form that `halabCommand` returns, and captures the subcommand with
 * its arguments. The command ends at a quote, or at the end of its clause or line.
 */
export const halabCommandPattern = new RegExp(
  String.raw`(?<![\w./-]|\b(?:a|[Tt]he|[Ll]et) )(?:halab|npm start --)(?: --lab \S+)? ` +
    String.raw`((?:${subcommands.split(/\s+/).join('|')})(?![\w-]).*?)(?=["\x60]|[.,](?: |$)|$)`,
  'gm',
);

/** Returns the arguments of each halab command in a text, such as ["reset drbd", "up"]. */
export const findHalabCommands = (text: string): string[] =>
  [...text.matchAll(halabCommandPattern)].map(([, args = '']) => args);

/** Tests course text for a command on the host, before or after `{{halab}}` is expanded. */
export const hasHostCommand = (text: string): boolean =>
  /\{\{ *halab *\}\}|`(?:npm start|halab --|vagrant [a-z])/.test(text) ||
  findHalabCommands(text).length > 0;
