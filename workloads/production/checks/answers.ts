/** Finds what the operator has seen in the history. */
import type { Evidence } from '../../../src/systems/zookeeper/facts/evidence.ts';

/** The settings that a server reported or used during a visit. */
export interface Shown {
  readonly server: number;
  /** The answer to the four-letter word. */
  readonly conf: string;
  /** The answer to the command `configuration`. */
  readonly admin: Readonly<Record<string, unknown>>;
  /** The result of a handshake at the secure port. */
  readonly protocol: string;
  readonly cipher: string;
}

/** One for each visit that reached its end. */
export function shownIn({ history }: Evidence): Shown[] {
  return history.flatMap(({ type, f, value }) =>
    type === 'ok' && f === 'final-operator' ? ((value as { shown?: Shown }).shown ?? []) : [],
  );
}

/** The zxids of the snapshots that the operation `snapshot` has ordered. */
export function snapshotsIn({ history }: Evidence): bigint[] {
  const zxids = history.flatMap(({ type, f, value }) =>
    type === 'ok' && f === 'snapshot' ? ((value as { snapshot?: string }).snapshot ?? []) : [],
  );
  return [...new Set(zxids)].map(BigInt);
}
