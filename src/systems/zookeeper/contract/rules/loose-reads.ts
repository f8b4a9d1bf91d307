/**
 * Checks reads of a node that a write without an answer may have changed. Such a read can only be checked for
 * four things: its zxids are consistent, each zxid has one content, a client wrote the value, and the session
 * does not go back in time. A list of children must also be as long as its Stat says, and have no name from
 * nowhere.
 */

import type { Findings } from '../../../../checker/report.ts';
import { callText, factsOf, wrongAnswer } from '../finding-text.ts';
import { type Call, type Calls, hex, type Sessions } from '../journal/sessions.ts';
import { below, parentOf } from '../plain-tree.ts';
import { NO_STAT, type StatTable } from '../tables/stat-table.ts';
import type { Timeline } from '../timeline.ts';
import type { TransactionOrder, Txn } from '../transactions.ts';

interface Content {
  readonly version: number;
  readonly data: string | null | undefined;
  readonly by: Call;
}

export class LooseReads {
  readonly #calls: Calls;
  readonly #stats: StatTable;
  readonly #order: TransactionOrder;
  readonly #timeline: Timeline;
  readonly #findings: Findings;
  readonly #contents = new Map<string, Content>();
  readonly #newest = new Map<string, number>();
  #byZxid: Map<number, Txn> | undefined;
  #values: Map<string, Set<string | null>> | undefined;

  constructor(
    { calls }: Sessions,
    order: TransactionOrder,
    timeline: Timeline,
    findings: Findings,
  ) {
    this.#calls = calls;
    this.#stats = calls.stats;
    this.#order = order;
    this.#timeline = timeline;
    this.#findings = findings;
  }

  judge(call: Call, path: string): void {
    const { stat, data } = call;
    if (stat === NO_STAT) return;
    const { czxid, mzxid, pzxid, version } = this.#stats.at(stat);
    if (czxid > mzxid || czxid > pzxid || mzxid > call.zxid || pzxid > call.zxid) {
      this.#add(
        call,
        'zxids-do-not-fit',
        `czxid ${hex(czxid)}, mzxid ${hex(mzxid)}, pzxid ${hex(pzxid)}`,
      );
    }
    const txn = this.#txnAt(mzxid);
    if (txn !== undefined && !touches(txn, path)) {
      this.#add(call, 'zxid-of-another-change', `zxid ${hex(mzxid)} did not change it`);
    }
    const name = `${path}\n${mzxid}`;
    const known = this.#contents.get(name);
    const isOther = known?.data !== undefined && data !== undefined && known.data !== data;
    if (known !== undefined && (known.version !== version || isOther)) {
      const what = `another content for zxid ${hex(mzxid)} than ${callText(known.by)} got`;
      this.#add(call, 'two-contents-for-one-zxid', what);
    }
    if (known?.data === undefined) this.#contents.set(name, { version, data, by: call });
    const own = `${call.connection.session.id}\n${path}`;
    const newest = this.#newest.get(own) ?? 0;
    if (mzxid < newest) this.#add(call, 'read-went-back', `its session had read ${hex(newest)}`);
    else this.#newest.set(own, mzxid);
    if (data !== undefined && mzxid > 0 && !this.#wasWritten(path, data)) {
      this.#add(call, 'value-from-nowhere', `${JSON.stringify(data)} was not written`);
    }
    this.#judgeChildren(call, path);
  }

  #judgeChildren(call: Call, path: string): void {
    const { children, stat } = call;
    if (children === undefined) return;
    const count = this.#stats.numChildren(stat);
    if (children.length !== count) {
      const what = `it lists ${children.length} children, and its own Stat says ${count}`;
      this.#add(call, 'state-that-never-was', what);
    }
    // The other names were judged with the list before.
    const unknown = children.middle.find((name) => !this.#mayExist(below(path, name)));
    if (unknown !== undefined) {
      this.#add(call, 'state-that-never-was', `it lists ${unknown}, which no client created`);
    }
  }

  /** True if the replay knows the node, or a client asked to write it. */
  #mayExist(path: string): boolean {
    if (this.#timeline.find(path) !== undefined) return true;
    this.#values ??= this.#writtenValues();
    // A sequence number has ten characters, or eleven if it is far below zero.
    const asked = [path, path.slice(0, -10), path.slice(0, -11)];
    return asked.some((name) => this.#values?.has(name) === true);
  }

  #add(call: Call, kind: string, what: string): void {
    this.#findings.add({ ...factsOf(call), kind, ...wrongAnswer(call, what) });
  }

  #txnAt(zxid: number): Txn | undefined {
    this.#byZxid ??= new Map(Array.from(this.#order.txns, (txn) => [txn.zxid, txn]));
    return this.#byZxid.get(zxid);
  }

  #wasWritten(path: string, data: string | null): boolean {
    this.#values ??= this.#writtenValues();
    const isThere = (name: string): boolean => this.#values?.get(name)?.has(data) === true;
    return isThere(path) || isThere(path.slice(0, -10));
  }

  /** By path; sequential creates by the requested path. */
  #writtenValues(): Map<string, Set<string | null>> {
    const values = new Map<string, Set<string | null>>();
    for (const call of this.#calls) {
      for (const part of call.parts) {
        if (part.op !== 'create' && part.op !== 'setData') continue;
        const known = values.get(part.path);
        if (known === undefined) values.set(part.path, new Set([part.data]));
        else known.add(part.data);
      }
    }
    return values;
  }
}

function touches({ call, op }: Txn, path: string): boolean {
  if (call === undefined || op === 'close') return false;
  return call.parts.some((part, index) => {
    const written = call.writeReplies[index]?.path ?? part.path;
    return written === path || part.path === path || parentOf(part.path) === path;
  });
}
