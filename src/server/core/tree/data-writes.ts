/**
 * A short way to apply the multis that `pipeline/data-multi.ts` has decided on this server. That decision has left all numbers
 * of the changed rows, so none is computed again. The results are encoded at once. `test/property/data-multi.test.ts` compares
 * this way with `txn-effect.ts`. Learners apply the same transaction by `received-multi.ts`.
 */
import { OpCode, writeMultiEnd, writeMultiHeader } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { JuteWriter } from '../../../wire/jute.ts';
import type { NodeSums, SubTxn } from '../../../wire/txn.ts';
import type { WatchTrigger } from '../watch/watch-trigger.ts';
import type { DataTree } from './data-tree.ts';
import type { FutureStat } from './future-stat.ts';
import { NO_ROW, type Znode } from './node-row.ts';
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
  const effect = new DataEffect(audience);
  for (let index = 0; index < body.length; index++) {
    const part = body[index] as DataPart;
    if (part.type === OpCode.check) {
      effect.checked();
      continue;
    }
    const { path } = part.body;
    const known = part.row === NO_ROW ? undefined : tree.at(part.row);
    const node = known?.path === path ? known : tree.get(path, part.sums.pathSum);
    if (node !== undefined) tree.write(node, part);
    effect.written(tree, node);
  }
  return effect.finish();
}

/** Collects the effect of such a multi, one part after the other. */
export class DataEffect {
  readonly #results: JuteWriter | undefined;
  readonly #isWatched: boolean;
  readonly #events: WatchTrigger[] = [];
  #err = 0;

  constructor({ isAnswered, isWatched }: Audience) {
    this.#results = isAnswered ? new JuteWriter() : undefined;
    this.#isWatched = isWatched;
  }

  checked(): void {
    if (this.#results !== undefined) writeMultiHeader(this.#results, OpCode.check, 0);
  }

  /** `node` is undefined if the tree does not have it. */
  written(tree: DataTree, node: Znode | undefined): void {
    const results = this.#results;
    if (node === undefined) {
      this.#err = ErrorCode.NoNode;
      if (results !== undefined) writeMultiHeader(results, OpCode.error, this.#err);
      results?.int(this.#err);
      return;
    }
    if (this.#isWatched) this.#events.push(triggerOf(tree, node, 'changed'));
    if (results === undefined) return;
    writeMultiHeader(results, OpCode.setData, 0);
    node.writeStat(results);
  }

  finish(): Effect {
    if (this.#results !== undefined) writeMultiEnd(this.#results);
    return { err: this.#err, encodedResults: this.#results?.finish(), events: this.#events };
  }
}
