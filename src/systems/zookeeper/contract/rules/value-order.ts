/**
 * A second check that does not trust zxids. It uses nodes of which every value was written once, and of which the
 * version of each write is known from the write's reply or from a read. For such a node, values and versions alone
 * give the order of writes. Together with the order of each session and the real time of writes, this must fit into
 * one order of all operations: ordered sequential consistency (Lev-Ari et al., "Composing ordered sequential
 * consistency"). A cycle is a violation.
 *
 * First the check tries the order of the zxids. It accepts that order only after it has seen that every edge leads
 * forward: a write stands at its zxid, a read comes after its session's earlier operations and after the write that
 * it read. If one edge does not lead forward, the check searches for a cycle in the graph of all edges. That graph
 * does not use zxids.
 */

import { Findings } from '../../../../checker/report.ts';
import { inClauses } from '../../../../checker/wording.ts';
import { callText, factsOf } from '../finding-text.ts';
import type { Call, Sessions } from '../journal/sessions.ts';
import { NONE, type Register, Registers } from '../registers.ts';
import { zxidOf } from '../transactions.ts';
import { findCycle } from './value-order-graph.ts';

export class ValueOrderJudge {
  readonly findings = new Findings();
  readonly #sessions: Sessions;
  readonly #registers: Registers;
  /**
   * By version: the zxid of its write, or of the known write before it, and the zxid of the next known write.
   */
  readonly #since: Float64Array;
  readonly #until: Float64Array;
  /** Position of the newest operation of each session. */
  readonly #newest: number[] = [];
  /** True while all edges lead forward in the order of zxids. */
  #isInOrder = true;

  constructor(sessions: Sessions) {
    this.#sessions = sessions;
    const registers = new Registers(sessions.calls);
    this.#registers = registers;
    this.#since = new Float64Array(registers.length).fill(Number.NEGATIVE_INFINITY);
    this.#until = new Float64Array(registers.length).fill(Number.POSITIVE_INFINITY);
    for (const register of registers) {
      reportValues(this.findings, registers, register);
      this.findings.looked += register.looked;
      this.#placeVersions(register);
    }
  }

  #placeVersions({ versions }: Register): void {
    let since = Number.NEGATIVE_INFINITY;
    let before = NONE;
    /** The first version after the last known write. */
    let from = 0;
    for (let at = 0; at < versions.length; at++) {
      const row = versions[at] as number;
      if (row === NONE) continue;
      const writer = this.#registers.writer(row);
      if (writer !== NONE) {
        const zxid = this.#registers.zxid(row);
        // A multi may write the same node twice.
        if (zxid <= since && writer !== before) this.#isInOrder = false;
        before = writer;
        for (; from < at; from++) {
          const earlier = versions[from] as number;
          if (earlier !== NONE) this.#until[earlier] = zxid;
        }
        since = zxid;
      }
      this.#since[row] = since;
    }
  }

  reply(call: Call): void {
    if (!this.#isInOrder) return;
    const row = this.#registers.readBy(call.index);
    if (row !== NONE) this.#read(call, row);
    else if (this.#registers.isWriter(call.index)) this.#write(call);
  }

  #read({ connection: { session } }: Call, row: number): void {
    const newest = this.#newest[session.index] ?? Number.NEGATIVE_INFINITY;
    const place = Math.max(newest, this.#since[row] as number);
    this.#newest[session.index] = place;
    if (place >= (this.#until[row] as number)) this.#isInOrder = false;
  }

  #write(call: Call): void {
    const { session } = call.connection;
    const zxid = zxidOf(call, this.#sessions.calls.stats);
    const newest = this.#newest[session.index] ?? Number.NEGATIVE_INFINITY;
    this.#newest[session.index] = zxid;
    // The floor covers every write that was answered before this one was sent: reply headers contain their
    // zxids.
    if (zxid <= newest || zxid <= call.floor || zxid > call.zxid) this.#isInOrder = false;
  }

  finish(): void {
    if (this.findings.looked === 0 || this.#isInOrder) return;
    const cycle = findCycle(this.#sessions, this.#registers);
    const [first] = cycle;
    if (first === undefined) return;
    const story = cycle.map(({ from, to, how }) => `${callText(from)} ${how} ${callText(to)}`);
    this.findings.add({
      ...factsOf(first.from),
      kind: 'no-order-fits',
      ...inClauses(
        `no order of operations explains ${callText(first.from)}`,
        `: each of ${cycle.length} operations would have to come before the next, in a cycle`,
      ),
      story,
    });
  }
}

function reportValues(
  findings: Findings,
  registers: Registers,
  { path, doubles, others }: Register,
): void {
  for (const [version, one, other] of doubles) {
    findings.add({
      ...factsOf(other),
      kind: 'version-written-twice',
      message: `version ${version} of ${path} was made by ${callText(one)} and by ${callText(other)}`,
    });
  }
  for (const [version, row, reader] of others) {
    const value = JSON.stringify(reader.data ?? null);
    findings.add({
      ...factsOf(reader),
      kind: 'two-values-of-one-version',
      message:
        `version ${version} of ${path} is ${value} for ${callText(reader)} and ` +
        `${JSON.stringify(registers.value(row))} for ${callText(registers.shownBy(row))}`,
    });
  }
}
