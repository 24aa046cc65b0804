/** Undoes the octal escapes of proc_pid_mounts(5) and of exportfs(8): "\040" is a space. */
export const unescapeOctal = (text: string): string =>
  text.replace(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
