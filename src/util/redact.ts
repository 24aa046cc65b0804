const PLACEHOLDER = '(removed)';

/** Words that mark a setting as secret. "token" alone does not: it is a Corosync timeout. */
const secretWord =
  '(?:passw|passphrase|secret|community|token_value|(?:access|auth|api)[_-]?token|api[_-]?key|hexadecimal[_-]kg)';
/** The name of a secret setting or long option, such as `passwd` or `snmp-priv-passwd`. */
const secretName = String.raw`[\w-]{0,64}${secretWord}[\w-]{0,64}`;
/** A bare or quoted value. Inside a JSON string, double quotes are escaped with a backslash. */
const value = String.raw`(?!\(removed\))(?:"[^"\n]*"|\\"[^"\n]*\\"|'[^'\n]*'|[^\s"<>]+)`;
/** A shell word, which may join quoted parts, escaped characters and bare text, as in `'a'\ b`. */
const shellWord = String.raw`(?!\(removed\))(?:"(?:[^"\\\n]|\\.)*"|\\"[^"\n]*\\"|'[^'\n]*'|\\.|[^\s"<>])(?:"(?![\s,}\]])[^"\n]*"|'[^'\n]*'|\\[^"\n]|[^\s"<>])*`;
/** The start of a word. In a printf format or a JSON string, a word may follow a literal `\n`. */
const wordStart = String.raw`(?:\b|(?<=\\n))`;
/** The rest of a configuration line, which may be inside an echo, a printf or a JSON string. */
const restOfLine = String.raw`(?!\(removed\)")(?:(?!\\n|['"][ \t]*[|>])[^\n])+`;
/** The `user:` part of a `user:password` pair. The user may be empty. */
const user = String.raw`[^\s:'"]*:`;
const pipeToChpasswd = String.raw`[ \t]*\|[ \t]*(?:sudo )?(?:/usr/sbin/)?chpasswd`;

/**
 * Builds regular expressions, as strings, that find the password in a `user:password` pair. There
 * is one expression for each quoting style. Group 1 captures the text before the password.
 * @param before A pattern that must precede the pair.
 * @param after A pattern that must follow the pair.
 */
const buildCredentialPatterns = (before: string, after = ''): string[] => [
  String.raw`(${before}'${user})[^'\n]+(?='${after})`,
  String.raw`(${before}"${user})[^"\n]+(?="${after})`,
  String.raw`(${before}\\"${user})[^"\n]+(?=\\"${after})`,
  String.raw`(${before}${user})(?:"[^"\n]*"|'[^'\n]*'|[^\s|;'"]+)(?=${after})`,
];

/** Secrets that are recognisable anywhere. Group 1 is the text before the secret, and is kept. */
const secretPatterns = [
  // Fence device parameters in the CIB, with the attributes in either order.
  String.raw`(<nvpair\b[^>]*\bname="[^"]*${secretWord}[^"]*"[^>]*\bvalue=")[^"]*`,
  String.raw`(<nvpair\b[^>]*\bvalue=")[^"]*(?="[^>]*\bname="[^"]*${secretWord}[^"]*")`,
  // "name": "value", 'name=value', "name=value", name=value, name: value and --name value.
  String.raw`("${secretName}"\s*:\s*")(?:[^"\\\n]|\\.)*`,
  String.raw`('${secretName}=)[^'\n]+(?=')`,
  String.raw`((?<=\s)"${secretName}=)(?!\(removed\))[^"\n]+(?=")`,
  String.raw`\b(${secretName}\s*[=:]\s*)${value}`,
  String.raw`((?<![\w-])--${secretName}[ \t]+)(?!--)${value}`,
  // Commands that take the name and the value of a parameter as separate arguments.
  String.raw`(\s(?:-[pn]|--set-parameter|--name)[ \t=]+[\w.]{0,64}${secretName}[ \t]+(?:-v|--parameter-value|--value|--update)[ \t=]+)${shellWord}`,
  String.raw`(\b(?:param|secret)[ \t]+\S+[ \t]+set[ \t]+${secretName}[ \t]+)${shellWord}`,
  // The password in a URL or proxy address (it may contain "@"), and HTTP authorization headers.
  String.raw`((?:://|(?:proxy[ =]|\s-x )['"]?)[^\s/:'"]*:)[^\s/"]+(?=@)`,
  String.raw`(\bAuthorization"?[ \t]*:[ \t]*"?)[^\n'"\\]+`,
  // Passwords fed to chpasswd or passwd.
  ...buildCredentialPatterns(String.raw`(?<!\S)`, pipeToChpasswd),
  ...buildCredentialPatterns(String.raw`\bchpasswd\b[^\n<|;&]*<<<[ \t]*`),
  ...buildCredentialPatterns(String.raw`\bchpasswd\b[^\n<|;&]*<<-?[ \t]*\S+\n\s*`),
  String.raw`(\becho[ \t]+(?:-[en]+[ \t]+)?)${value}(?=[ \t]*\|[ \t]*(?:sudo )?passwd\b)`,
  // The secrets in drbd.conf, snmpd.conf and monitrc.
  String.raw`(${wordStart}(?:shared-secret|r[ow]community6?|trapcommunity)[ \t]+)${value}`,
  String.raw`(${wordStart}com2sec6?[ \t]+\S+[ \t]+\S+[ \t]+)${value}`,
  String.raw`(${wordStart}createUser[ \t]+\S+[ \t]+(?:MD5|SHA\S*)[ \t]+)${restOfLine}`,
  String.raw`(${wordStart}allow[ \t]+[\w-]+:)${value}`,
  // A key in Heartbeat's authkeys file.
  String.raw`(\d[ \t]+(?:sha1|md5)[ \t]+)[^\s'"\\]+`,
  // "stonith_host HOST PLUGIN PARAMETERS" in ha.cf. The position of the password depends on the
  // plugin, so all parameters are removed, except for the plugins that take only node names.
  String.raw`(${wordStart}stonith_host[ \t]+\S+[ \t]+(?!(?:meatware|null|ssh|suicide)\b)\S+[ \t]+)${restOfLine}`,
].map((pattern) => new RegExp(pattern, 'gi'));

/**
 * Builds a regular expression that matches a shell command and its arguments, up to the next
 * unquoted `|`, `;`, `&` or end of line. `command` is the pattern for the command name.
 */
const buildCommandPattern = (command: string): RegExp =>
  new RegExp(
    String.raw`${wordStart}(?:${command})(?![\w-])(?:(?<=[\s=:\\]|\s-[pPkycAXuU])(?:'[^'\n]*'|"[^"\n]*")|\\[\n|;&]|>&|[^\n|;&])*`,
    'g',
  );

/**
 * Returns a regular expression, as a string, that matches a short command-line option and its
 * value, such as `-p secret` or `-psecret`. The pattern also matches the option when it is combined
 * with `-v`, as in `-vp`.
 * @param letters The option letters to match, such as "p".
 */
const buildOptionPattern = (letters: string): string =>
  String.raw`(\s-v*[${letters}][ \t]*)(?![ \t])${shellWord}`;

/**
 * Short options that take a secret, by command. They cannot be matched everywhere, because the same
 * letter is harmless in `mkdir -p` or `ssh -p`. Case matters: ipmitool's `-p` is a port.
 */
const secretOptions = (
  [
    // In fence_virt, fence_virtd and fence_xvm, -p is not a password.
    [String.raw`fence_(?!virtd?\b|xvm\b)\w+`, [buildOptionPattern('p')]],
    // The SNMP fence agents also take a community and a privacy password.
    [
      String.raw`fence_(?:\w+_snmp|cisco_mds|emerson|ibmblade|ifmib|intelmodular|ipdu)`,
      [buildOptionPattern('cP')],
    ],
    ['ipmitool', [buildOptionPattern('Pky')]],
    ['ipmipower|ipmiconsole', [buildOptionPattern('pk')]],
    ['snmp(?:bulk)?(?:get|getnext|set|walk|table|trap|status)', [buildOptionPattern('cAX')]],
    [String.raw`pcs\b[^\n|;&]*?\bauth`, [buildOptionPattern('p')]],
    ['useradd|usermod', [buildOptionPattern('p')]],
    // stonith(8) takes a plugin's parameters, including its password, as one argument.
    [String.raw`stonith(?=[ \t]+-)`, [buildOptionPattern('p')]],
    // MySQL's password must follow -p directly; after a space comes the database name.
    ['mysql|mysqladmin|mysqldump|mariadb', [String.raw`(\s-p)${shellWord}`]],
    // Only sshpass's own options count. A later -p belongs to the ssh command.
    ['sshpass', [String.raw`(^sshpass(?:\s+-v|\s+-P\s*${value})*\s+-p[ \t]*)${shellWord}`]],
    ['curl', buildCredentialPatterns(String.raw`\s(?:-[a-zA-Z]*[uU]|--(?:proxy-)?user)[ \t=]*`)],
  ] as const
).map(([command, options]) => ({
  command: buildCommandPattern(command),
  options: options.map((option) => new RegExp(option, 'g')),
}));

const privateKeyPattern =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g;

const replaceSecrets = (text: string, patterns: readonly RegExp[]): string =>
  patterns.reduce((result, pattern) => result.replaceAll(pattern, `$1${PLACEHOLDER}`), text);

/**
 * Replaces private keys, passwords and similar secrets in logs, configuration files and command
 * lines with "(removed)". Redacting the result again changes nothing. The function recognises known
 * patterns only, so it cannot guarantee that no secret remains.
 */
export function redact(text: string): string {
  const withoutKeys = text.replaceAll(privateKeyPattern, PLACEHOLDER);
  const withoutOptions = secretOptions.reduce(
    (result, { command, options }) =>
      result.replaceAll(command, (commandLine) => replaceSecrets(commandLine, options)),
    withoutKeys,
  );
  return replaceSecrets(withoutOptions, secretPatterns);
}
