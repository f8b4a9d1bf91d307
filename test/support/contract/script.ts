/** Short journals, written record by record, and the contract's findings in them. */
import type { CheckResult } from '../../../src/checker/verdict.ts';
import {
  type ContractOptions,
  checkZooKeeper,
} from '../../../src/systems/zookeeper/contract/contract.ts';
import {
  JOURNAL_VERSION,
  type JournalRecord,
  type JournalReply,
  type JournalRequest,
} from '../../../src/systems/zookeeper/contract/journal/journal.ts';

export const E = 2 ** 32;

/** Writes a journal line by line; zxids are counters of epoch 1. */
export class Script {
  readonly records: JournalRecord[] = [];
  readonly version: number;
  #xid = 0;

  constructor(version = JOURNAL_VERSION) {
    this.version = version;
  }

  connect(client: string, session: string, resumed = '', lastZxidSeen = 0): this {
    this.add(client, {
      type: 'connecting',
      session: resumed,
      lastZxidSeen,
      node: 1,
      v: this.version,
    });
    return this.add(client, { type: 'connected', session, timeoutMs: 1000 });
  }

  ask(client: string, request: JournalRequest): number {
    this.add(client, { type: 'request', xid: ++this.#xid, request });
    return this.#xid;
  }

  reply(client: string, xid: number, counter: number, reply: JournalReply): this {
    return this.add(client, { type: 'reply', xid, zxid: E + counter, reply });
  }

  do(client: string, request: JournalRequest, counter: number, reply: JournalReply): this {
    return this.reply(client, this.ask(client, request), counter, reply);
  }

  hear(client: string, event: string, counter = 1): this {
    return this.add(client, { type: 'event', event, path: '/a', zxid: E + counter });
  }

  drop(client: string): this {
    return this.add(client, { type: 'disconnected' });
  }

  add(client: string, facts: object): this {
    this.records.push({ client, time: this.records.length, ...facts } as JournalRecord);
    return this;
  }
}

export function judge(script: Script, options?: ContractOptions): ReadonlyMap<string, CheckResult> {
  const results = checkZooKeeper(script.records, options);
  return new Map(results.map((result) => [result.checker, result]));
}

export function bad(results: ReadonlyMap<string, CheckResult>): string[] {
  return [...results.values()].flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
}
