/** Decodes the octal escapes of proc_pid_mounts(5) and exportfs(8), such as "\040" for a space. */
export const unescapeOctal = (text: string): string =>
  text.replace(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
