/** Errors of system calls, in the form that Node gives them. */
import { getSystemErrorMap } from 'node:util';

const known = new Map(
  [...getSystemErrorMap()].map(([errno, [code, text]]) => [code, { errno, text }]),
);

/** The negative number by which libuv reports an error. */
export const errnoOf = (code: string): number => known.get(code)?.errno ?? -1;

export function fileError(syscall: string, code: string, ...paths: readonly string[]): Error {
  const [path, dest] = paths;
  const named = paths.map((one) => ` '${one}'`).join(' ->');
  return Object.assign(
    new Error(`${code}: ${known.get(code)?.text}, ${syscall}${named}`),
    { errno: errnoOf(code), code, syscall },
    path !== undefined && { path },
    dest !== undefined && { dest },
  );
}
