const removed = '(removed)';

/** The name of a setting that says that it is secret. */
const name = String.raw`[\w-]*(?:passw(?:or)?d|secret)[\w-]*`;
/** One word, or several in quotes; inside a string of JSON these have a backslash. */
const value = String.raw`(?!\(removed\))(?:"[^"\n]*"|\\"[^"\n]*\\"|'[^'\n]*'|[^\s"<>]+)`;

/** Each matches what leads up to a secret, as its one group, and then the secret. */
const secrets = [
  // In XML, as fence devices have them.
  String.raw`(<nvpair\b[^>]*\bname="[^"]*(?:passw|secret|token_value)[^"]*"[^>]*\bvalue=")[^"]*`,
  String.raw`(<nvpair\b[^>]*\bvalue=")[^"]*(?="[^>]*\bname="[^"]*(?:passw|secret)[^"]*")`,
  // "name": "value", 'name=value', and name=value or name: value.
  String.raw`("${name}"\s*:\s*")(?:[^"\\\n]|\\.)*`,
  String.raw`('${name}=)[^'\n]+(?=')`,
  String.raw`\b(${name}\s*[=:]\s*)${value}`,
  // Options of a command.
  String.raw`((?<![\w-])--${name}[ \t]+)(?!--)${value}`,
  String.raw`(\bpcs\b[^\n|;&]*?\bauth\b[^\n|;&]*?[ \t]-p[ \t]*)${value}`,
  // What chpasswd is given, in quotes or bare.
  String.raw`('[\w.-]+:)[^'\n]+(?='[ \t]*\|[ \t]*(?:sudo )?chpasswd)`,
  String.raw`("[\w.-]+:)[^"\n]+(?="[ \t]*\|[ \t]*(?:sudo )?chpasswd)`,
  String.raw`((?<!\S)[\w.-]+:)[^\s|]+(?=[ \t]*\|[ \t]*(?:sudo )?chpasswd)`,
  // DRBD's configuration, and a line of Heartbeat's authkeys.
  String.raw`(\bshared-secret[ \t]+)${value}`,
  String.raw`(\d[ \t]+(?:sha1|md5)[ \t]+)[^\s'"\\]+`,
].map((pattern) => new RegExp(pattern, 'gi'));

const privateKey =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g;

/** A text without secrets: private keys, and passwords as settings and commands have them. */
export const redact = (text: string): string =>
  secrets.reduce(
    (rest, secret) => rest.replaceAll(secret, `$1${removed}`),
    text.replaceAll(privateKey, removed),
  );
