/** A piece of shell code. `kind` is null for a piece that needs no colour. */
export interface ShellToken {
  readonly kind: 'program' | 'option' | 'string' | 'variable' | 'operator' | 'comment' | null;
  readonly text: string;
}

/** Each kind of token, in the order in which it is tried. The last pattern always matches. */
const patterns: readonly (readonly [ShellToken['kind'], RegExp])[] = [
  ['comment', /(?<!\S)#.*/y],
  ['string', /'[^']*'|"(?:[^"\\]|\\[\s\S])*"/y],
  ['variable', /\$(?:\w+|\{[^}\n]*\}|[?#@!$])|(?<!\S)\w[\w.-]*=/y],
  ['operator', /<<<|<<-? ?['"]?\w+['"]?|\\\n|\d?[<>]+&?|\$\(|[|&;()]+/y],
  ['option', /(?<!\S)--?\w[\w-]*/y],
  [null, /(?:[^\s'"$|&;()<>\\]|\\.)+|[ \t]+|[\s\S]/y],
];

/** The words after which another command starts. */
const commandPrefixes = new Set('sudo if then else elif while until do time !'.split(' '));

/**
 * Splits shell code into tokens, whose texts add up to the code. General highlighters know programs
 * from a list that lacks the cluster tools, so this function finds them by their position.
 */
export function tokenizeShell(code: string): ShellToken[] {
  const tokens: ShellToken[] = [];
  let expectsProgram = true;
  let delimiter: string | undefined;
  for (let offset = 0; offset < code.length;) {
    let { kind, text } = readToken(code, offset);
    if (text === '\n' && delimiter !== undefined) {
      const rest = code.slice(offset);
      kind = 'string';
      text = new RegExp(`^[^]*?\\n\\t*${delimiter}(?=\\n|$)`).exec(rest)?.[0] ?? rest;
      delimiter = undefined;
    } else if (text === '\n' || (kind === 'operator' && /^[^<>]*[|&;(]$/.test(text))) {
      expectsProgram = true;
    } else if (kind === 'operator') {
      delimiter ??= /^<<\W*(\w+)/.exec(text)?.[1];
    } else if (expectsProgram && text.trim() !== '') {
      kind ??= 'program';
      expectsProgram = commandPrefixes.has(text);
    }
    tokens.push({ kind, text });
    offset += text.length;
  }
  return tokens;
}

function readToken(code: string, offset: number): ShellToken {
  for (const [kind, pattern] of patterns) {
    pattern.lastIndex = offset;
    const [text] = pattern.exec(code) ?? [];
    if (text !== undefined) return { kind, text };
  }
  throw new RangeError(`The offset ${offset} is beyond the end of the code.`);
}
