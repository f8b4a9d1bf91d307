/**
 * A short way to apply the multis that `pipeline/data-multi.ts` has decided on this server. That decision has left all numbers
 * of the changed rows, so none is computed again. The results are encoded at once. Other servers apply the same transaction by
 * `txn-effect.ts`, and `test/property/data-multi.test.ts` compares both ways.
 */
import { OpCode, writeMultiEnd, writeMultiHeader } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { JuteWriter } from '../../../wire/jute.ts';
import type { NodeSums, SubTxn } from '../../../wire/txn.ts';
import type { WatchTrigger } from '../watch/watch-trigger.ts';
import type { DataTree } from './data-tree.ts';
import type { FutureStat } from './future-stat.ts';
import { NO_ROW } from './node-row.ts';
import { type Audience, type Effect, triggerOf } from './txn-effect.ts';

export interface DataWrite {
  readonly type: typeof OpCode.setData;
  readonly body: { readonly path: string; readonly data: Uint8Array; readonly version: number };
  readonly sums: NodeSums & { readonly stat: FutureStat };
  /** What the node adds to the digest afterwards. */
  readonly digest: number;
  /** The row of the node. `NO_ROW` if a pending change may delete the node and create it again. */
  readonly row: number;
}

export type DataPart = DataWrite | Extract<SubTxn, { readonly type: typeof OpCode.check }>;

/** The body of such a transaction. */
export class DataMulti {
  readonly type = OpCode.multi;
  readonly body: readonly DataPart[];

  constructor(parts: readonly DataPart[]) {
    this.body = parts;
  }
}

export function applyDataMulti(tree: DataTree, { body }: DataMulti, audience: Audience): Effect {
  const results = audience.isAnswered ? new JuteWriter() : undefined;
  const events: WatchTrigger[] = [];
  let err = 0;
  for (let index = 0; index < body.length; index++) {
    const part = body[index] as DataPart;
    if (part.type === OpCode.check) {
      if (results !== undefined) writeMultiHeader(results, part.type, 0);
      continue;
    }
    const { path } = part.body;
    const known = part.row === NO_ROW ? undefined : tree.at(part.row);
    const node = known?.path === path ? known : tree.get(path, part.sums.pathSum);
    if (node === undefined) {
      err = ErrorCode.NoNode;
      if (results !== undefined) writeMultiHeader(results, OpCode.error, err);
      results?.int(err);
      continue;
    }
    tree.write(node, part);
    if (audience.isWatched) events.push(triggerOf(tree, node, 'changed'));
    if (results === undefined) continue;
    writeMultiHeader(results, part.type, 0);
    node.writeStat(results);
  }
  if (results !== undefined) writeMultiEnd(results);
  return { err, encodedResults: results?.finish(), events };
}
