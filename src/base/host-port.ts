/** An IPv6 address gets brackets, as connect strings and URLs need them. */
export function hostPort(host: string, port: number): string {
  return /^[^[]*:/.test(host) ? `[${host}]:${port}` : `${host}:${port}`;
}
