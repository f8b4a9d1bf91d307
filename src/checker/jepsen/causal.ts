/**
 * Two tests of causality. A *causal register* is used by one client at a time. The client links each
 * operation to the position that it has seen: writes count 1, 2, … and reads see the newest write they are
 * linked to. *Causal reverse*: a read that sees a write also sees every write that had been acknowledged
 * before that one was sent. Jepsen: tests/causal, tests/causal-reverse.
 */

import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { Findings, field } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import {
  anomaly,
  endOf,
  factsOf,
  isOk,
  isRefused,
  listOf,
  nameOf,
  operationText,
} from './elements.ts';

interface CausalState {
  readonly value: number;
  readonly position: unknown;
  /** Writes without an answer that may still take effect. */
  readonly late: number;
}

/**
 * Per key, in the order of completion: `read-init`, `write` and `read` with the value
 * `{value, position, link}`; the first link is `"init"`.
 */
export function checkCausalRegister(operations: readonly Operation[]): CheckResult {
  return admit('causal', operations, judgeCausalRegister);
}

function judgeCausalRegister(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const states = new Map<string, CausalState>();
  const placeOf = (one: Operation): number => (isOk(one) ? endOf(one) : one.invoke.index);
  const done = operations.filter((one) => !isRefused(one)).sort((a, b) => placeOf(a) - placeOf(b));
  for (const operation of done) {
    const { f, key = '', completion } = operation;
    if (f !== 'read-init' && f !== 'write' && f !== 'read') continue;
    const known = states.get(key) ?? { value: 0, position: undefined, late: 0 };
    if (!isOk(operation)) {
      if (f === 'write') states.set(key, { ...known, late: known.late + 1 });
      continue;
    }
    findings.looked++;
    const value = field(completion?.value, 'value');
    const state = caughtUp(known, Number(value) - Number(f === 'write'));
    const link = field(completion?.value, 'link');
    const position = field(completion?.value, 'position');
    const problem = problemOf(f, state, value, link);
    if (problem !== undefined) {
      const wording = inClauses(`${operationText(operation)} on ${key}`, `: ${problem}`);
      findings.add({ ...factsOf(operation), kind: 'causality-broken', ...wording });
    }
    const next = f === 'write' && typeof value === 'number' ? value : state.value;
    states.set(key, { value: next, position, late: state.late });
  }
  return findings.result('causal', 'operations', 'Every operation follows what it is linked to');
}

/** The state with the value that an operation found, if writes without an answer can have led there. */
function caughtUp(state: CausalState, value: number): CausalState {
  const writes = value - state.value;
  const isPossible = Number.isInteger(writes) && writes > 0 && writes <= state.late;
  return isPossible ? { ...state, value, late: state.late - writes } : state;
}

function problemOf(
  f: 'read-init' | 'write' | 'read',
  state: CausalState,
  value: unknown,
  link: unknown,
): string | undefined {
  if (link !== 'init' && nameOf(link) !== nameOf(state.position)) {
    return `it is linked to ${nameOf(link)}, not to ${nameOf(state.position)}`;
  }
  if (f === 'write') {
    const should = state.value + 1;
    return value === should ? undefined : `it wrote ${nameOf(value)}, should be ${should}`;
  }
  if (value === null || value === undefined || value === state.value) return undefined;
  return `it read ${nameOf(value)}, should be ${state.value}`;
}

/** `write` of values, and `read` of the list of all values. */
export function checkCausalReverse(operations: readonly Operation[]): CheckResult {
  return admit('causal-reverse', operations, judgeCausalReverse);
}

function judgeCausalReverse(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const writes = operations.filter((operation) => operation.f === 'write' && !isRefused(operation));
  const byValue = firstOfEachValue(writes);
  const acknowledged = [
    ...firstOfEachValue(writes.filter(isOk).sort((a, b) => endOf(a) - endOf(b))),
  ];
  for (const read of operations) {
    if (read.f !== 'read' || !isOk(read)) continue;
    findings.looked++;
    judgeRead(findings, read, byValue, acknowledged);
  }
  return findings.result(
    'causal-reverse',
    'reads',
    'A read that shows a write shows the writes before it',
  );
}

function firstOfEachValue(writes: readonly Operation[]): ReadonlyMap<string, Operation> {
  const first = new Map<string, Operation>();
  for (const write of writes) {
    const name = nameOf(write.invoke.value);
    if (!first.has(name)) first.set(name, write);
  }
  return first;
}

/** `acknowledged` is in the order of the acknowledgements. */
function judgeRead(
  findings: Findings,
  read: Operation,
  byValue: ReadonlyMap<string, Operation>,
  acknowledged: readonly (readonly [name: string, write: Operation])[],
): void {
  const seen = new Set(listOf(read.completion?.value).map(nameOf));
  let newest: Operation | undefined;
  for (const name of seen) {
    const write = byValue.get(name);
    if (write === undefined) {
      const message = `${operationText(read)} lists ${name}, which was not written`;
      findings.add(anomaly('value-from-nowhere', message, read));
    } else if (newest === undefined || write.invoke.index > newest.invoke.index) {
      newest = write;
    }
  }
  const [, missed] = acknowledged.find(([name]) => !seen.has(name)) ?? [];
  if (newest === undefined || missed === undefined || endOf(missed) > newest.invoke.index) return;
  const wording = inClauses(
    `${operationText(read)} sees ${operationText(newest)}`,
    `, but not ${operationText(missed)}, which had been acknowledged before that was sent`,
  );
  findings.add(anomaly('causal-reverse', wording, missed, newest, read));
}
