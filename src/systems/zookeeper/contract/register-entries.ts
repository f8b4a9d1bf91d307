/** Reads and writes of registers in a history. */

import type { HistoryEntry, Operation } from '../../../checker/history.ts';
import { field } from '../../../checker/report.ts';
import { hexOf, pathOfKey } from './hex.ts';

export interface ReadEntry {
  readonly operation: Operation;
  readonly entry: HistoryEntry;
  readonly path: string;
  readonly value: string | null;
  readonly mzxid: bigint;
  readonly version: number | undefined;
}

export interface WriteEntry {
  readonly operation: Operation;
  readonly path: string;
  readonly value: string | null;
  readonly outcome: 'ok' | 'fail' | 'info';
  /** Known only if the write was acknowledged. */
  readonly zxid: bigint | undefined;
}

const readNames = new Set(['read', 'plain-read', 'final-read']);

export function readOf(operation: Operation): ReadEntry | undefined {
  const entry = operation.completion;
  const path = pathOfKey(operation.key);
  if (!readNames.has(operation.f) || entry?.type !== 'ok' || path === undefined) return undefined;
  const mzxid = hexOf(field(entry.value, 'mzxid'));
  const value = field(entry.value, 'value');
  if (mzxid === undefined || (value !== null && typeof value !== 'string')) return undefined;
  const version = field(entry.value, 'version');
  return {
    operation,
    entry,
    path,
    value,
    mzxid,
    version: typeof version === 'number' ? version : undefined,
  };
}

export function writeOf(operation: Operation): WriteEntry | undefined {
  const { f, invoke, completion } = operation;
  const path = pathOfKey(operation.key);
  if ((f !== 'write' && f !== 'cas') || path === undefined) return undefined;
  const value = f === 'write' ? invoke.value : (invoke.value as readonly unknown[])[1];
  const outcome =
    completion?.type === 'ok' || completion?.type === 'fail' ? completion.type : 'info';
  return {
    operation,
    path,
    value: typeof value === 'string' ? value : null,
    outcome,
    zxid: outcome === 'ok' ? hexOf(completion?.zxid) : undefined,
  };
}
