/** Quotes one argument of a suggested command, unless the shell takes it as it is. */
export function shellWord(word: string): string {
  // `shlex` quotes only for POSIX shells.
  const isWindows = process.platform === 'win32';
  if (/^[\p{L}\p{N}_@%+=:,./-]+$/u.test(isWindows ? word.replaceAll('\\', '/') : word)) return word;
  return isWindows ? `"${word.replaceAll('"', '""')}"` : `'${word.replaceAll("'", "'\\''")}'`;
}
