/**
 * The ends of a node's two 32-bit counters. The sequence number stays at 2147483647. Apache's servers also give negative ones
 * from then on, to creates that overlap. Such numbers repeat and have no order.
 */
import { type Program, ZkError } from '../program.ts';
import type { Zk } from '../zk.ts';
import { hasCode, retried } from './retry.ts';

const LAST_SEQUENCE = 2 ** 31 - 1;

export const isAtEnd = (sequence: number): boolean => sequence === LAST_SEQUENCE || sequence < 0;

export function sequenceUsedUp(dir: string, remedy: string): ZkError {
  const message = `the sequence numbers of ${dir} are used up, because it has had ${LAST_SEQUENCE} children: ${remedy}`;
  return new ZkError('NodeExists', true, { path: dir, message });
}

/** A sequential create finds its name taken when the number repeats. */
export function* explainingEnd<T>(dir: string, remedy: string, create: Program<T>): Program<T> {
  try {
    return yield* create;
  } catch (error) {
    throw hasCode(error, 'NodeExists') ? sequenceUsedUp(dir, remedy) : error;
  }
}

/** Orders children by the zxids of their creation, and leaves out those that are gone. */
export function* byCreation<Child extends { readonly name: string }>(
  zk: Zk,
  dir: string,
  children: readonly Child[],
): Program<readonly Child[]> {
  const found: { readonly child: Child; readonly czxid: bigint }[] = [];
  for (const child of children) {
    const { stat } = yield* retried(zk, () => zk.exists(`${dir}/${child.name}`));
    if (stat !== null) found.push({ child, czxid: stat.czxid });
  }
  return found.sort((one, other) => Number(one.czxid - other.czxid)).map(({ child }) => child);
}

/** Older servers of Apache let a version overflow up to -1, which a write takes for any version (ZOOKEEPER-4743). */
export function requireComparable(path: string, version: number): void {
  if (version !== -1) return;
  throw new RangeError(
    `the version of ${path} has overflowed to -1, so no write can compare it: set the node to its present value once`,
  );
}
