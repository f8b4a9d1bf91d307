/** The errors of Maelstrom's protocol. */

interface ErrorKind {
  readonly code: number;
  readonly name: string;
  /** The requested operation certainly did not happen, and never will. */
  readonly isDefinite: boolean;
}

/** Codes from 1000 on are free for nodes. They are never definite. */
export const errorKinds: readonly ErrorKind[] = [
  { code: 0, name: 'timeout', isDefinite: false },
  { code: 1, name: 'node-not-found', isDefinite: true },
  { code: 10, name: 'not-supported', isDefinite: true },
  { code: 11, name: 'temporarily-unavailable', isDefinite: true },
  { code: 12, name: 'malformed-request', isDefinite: true },
  { code: 13, name: 'crash', isDefinite: false },
  { code: 14, name: 'abort', isDefinite: true },
  { code: 20, name: 'key-does-not-exist', isDefinite: true },
  { code: 21, name: 'key-already-exists', isDefinite: true },
  { code: 22, name: 'precondition-failed', isDefinite: true },
  { code: 30, name: 'txn-conflict', isDefinite: true },
];

/** An answer of the type `error`. A handler throws it to refuse a request; a request throws it when it was refused. */
export class RpcError extends Error {
  override readonly name = 'RpcError';
  readonly code: number;

  constructor(code: number, text = '') {
    super(text === '' ? errorNameOf(code) : text);
    this.code = code;
  }
}

export function errorNameOf(code: number): string {
  return errorKinds.find((kind) => kind.code === code)?.name ?? `error ${code}`;
}
