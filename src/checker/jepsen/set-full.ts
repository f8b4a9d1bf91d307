/**
 * A set that grows and is read as a whole. Each element is judged separately:
 *  - *known*: its add has ended, or a read that saw it has ended.
 *  - *stable*: every read that begins after some moment sees it.
 *  - *lost*: the last read, or the final read of any replica, begins after it is known and does not see it.
 *  - *never read*: it is neither stable nor lost.
 *  - *stale*: it is stable, but some read missed it after it was known. This is a violation only if the set must be
 *    linearizable.
 * Jepsen: checker/set-full.
 */

import { formatCount } from '../../base/counted.ts';
import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { checkOptions, FLAG } from '../options.ts';
import { produced } from '../produced.ts';
import { Findings, formatTime } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { ByValue } from './by-value.ts';
import {
  anomaly,
  duplicate,
  endOf,
  factsOf,
  isOk,
  isRefused,
  listOf,
  nameOf,
  operationText,
} from './elements.ts';
import { answeredFinalReads, isMarkedFinal, nodeNameOf, nodeOf } from './final-reads.ts';

export interface SetFullOptions {
  /** Kinds of operations; `add` and `read` by default. */
  readonly add?: string;
  readonly read?: string;
  readonly isLinearizable?: boolean;
}

interface Element {
  /** The first add that may have happened. */
  readonly add: Operation;
  /** The first operation that ended and showed the element: an add or a read. */
  knownBy: Operation | undefined;
  /** Start of the newest read that saw it, and of the newest read that did not. */
  present: Operation | undefined;
  absent: Operation | undefined;
}

const nameOfElement = ({ add }: Element): string => nameOf(add.invoke.value);

export interface SetFullDetails {
  readonly stable: number;
  readonly stale: number;
  readonly lost: number;
  readonly neverRead: number;
  /** Milliseconds until every read saw the element, for the slowest stale ones. */
  readonly slowestMs: readonly number[];
}

/** Checks a grow-only set that is read as a whole for lost and stale elements. */
export function checkSetFull(
  operations: readonly Operation[],
  options: SetFullOptions = {},
): CheckResult {
  checkOptions('checkSetFull', options, { add: 'any', read: 'any', isLinearizable: FLAG });
  return produced(() => {
    const unread: Element[] = [];
    const result = admit('set-full', operations, (own) => judgeSetFull(own, options, unread), {
      add: options.add,
      read: options.read,
    });
    if (result.verdict !== 'pass') return result;
    const late = unread.filter(({ knownBy }) => knownBy !== undefined).length;
    const notes = [result.summary];
    if (late > 0)
      notes.push(
        `${formatCount(late)} of the elements not checked: no read began after they were known to be added`,
      );
    if (unread.length > late)
      notes.push(
        `${formatCount(unread.length - late)} of the elements may never have been added: neither acknowledged nor read`,
      );
    return { ...result, summary: notes.join('; ') };
  });
}

/** Appends the elements that are neither stable nor lost to `unread`. */
function judgeSetFull(
  operations: readonly Operation[],
  options: SetFullOptions,
  unread: Element[],
): CheckResult {
  const { add = 'add', read = 'read', isLinearizable = false } = options;
  const findings = new Findings();
  const reads = operations.filter((operation) => operation.f === read && isOk(operation));
  const elements = collect(
    findings,
    operations.filter((operation) => operation.f === add && !isRefused(operation)),
    reads,
  );
  const finalReads = operations.filter((one) => one.f === read && isMarkedFinal(one));
  const lost = new Set<Element>();
  const sizes: number[] = [];
  const answered = answeredFinalReads(findings, finalReads);
  // An earlier read may lag, so it cannot stand in for final reads that got no answer.
  const newest = finalReads.length > 0 && answered.length === 0 ? [] : reads.slice(-1);
  for (const last of new Set([...answered, ...newest])) {
    const missing = judgeLastRead(findings, elements, last, isLinearizable);
    for (const element of missing) lost.add(element);
    sizes.push(missing.length);
  }
  const acknowledged = operations.filter((one) => one.f === add && isOk(one));
  const isLost = ({ invoke }: Operation): boolean =>
    lost.has(elements.get(invoke.value) as Element);
  findings.noteLoss(acknowledged.filter(isLost).map(endOf), acknowledged.length, {
    isPartial: sizes.some((size) => size < lost.size),
  });
  const counts = { stable: 0, stale: 0, lost: 0, neverRead: 0 };
  const delaysMs: number[] = [];
  for (const element of elements.values()) {
    findings.looked++;
    const fate = lost.has(element) ? 'lost' : fateOf(element);
    counts[fate]++;
    if (fate === 'neverRead') unread.push(element);
    const delayMs = fate === 'lost' ? undefined : delayOf(element);
    if (delayMs === undefined) continue;
    // A linearizable set may not miss a known element, whether or not a later read shows it.
    if (isLinearizable) reportStale(findings, element);
    if (fate !== 'stable') continue;
    counts.stale++;
    delaysMs.push(delayMs);
  }
  if (counts.stale > 0 && !isLinearizable) findings.count('stale elements', counts.stale);
  if (counts.neverRead > 0) findings.count('elements never read', counts.neverRead);
  const isJudged = counts.stable + counts.lost > 0;
  if (!isJudged) findings.looked = 0;
  const slowestMs = delaysMs.sort((a, b) => b - a).slice(0, 10);
  const details: SetFullDetails = { ...counts, slowestMs };
  return findings.result('set-full', 'elements', 'No element was lost', details);
}

function collect(
  findings: Findings,
  adds: readonly Operation[],
  reads: readonly Operation[],
): ByValue<Element> {
  const elements = new ByValue<Element>();
  for (const add of adds) {
    let element = elements.get(add.invoke.value);
    if (element === undefined) {
      element = { add, knownBy: undefined, present: undefined, absent: undefined };
      elements.set(add.invoke.value, element);
    }
    if (endOf(add) < knownAt(element)) element.knownBy = add;
  }
  const duplicates = new ByValue<true>();
  let previous: Operation | undefined;
  for (const read of reads.toSorted((a, b) => a.invoke.index - b.invoke.index)) {
    noteRead(findings, elements, duplicates, read, previous);
    previous = read;
  }
  for (const element of elements.values())
    if (element.present !== previous) element.absent = previous;
  return elements;
}

/** `previous` is the read that began just before this one. A value in `duplicates` has been reported, and later reads only repeat it. */
function noteRead(
  findings: Findings,
  elements: ByValue<Element>,
  duplicates: ByValue<true>,
  read: Operation,
  previous: Operation | undefined,
): void {
  const end = endOf(read);
  const strangers = new ByValue<true>();
  const listing = (value: unknown): string => `${operationText(read)} lists ${nameOf(value)}`;
  for (const value of listOf(read.completion?.value)) {
    const element = elements.get(value);
    const isRepeated = element === undefined ? strangers.get(value) : element.present === read;
    if (isRepeated && duplicates.get(value) === undefined) {
      duplicates.set(value, true);
      findings.add(duplicate('element-twice', `${listing(value)} twice`, element?.add, read));
    }
    if (element === undefined) {
      strangers.set(value, true);
      const message = `${listing(value)}, which was not added`;
      findings.add({ ...factsOf(read), kind: 'element-from-nowhere', message });
      continue;
    }
    if (end < element.add.invoke.index) {
      const message = `${listing(value)} before ${operationText(element.add)} began`;
      findings.add(anomaly('element-from-nowhere', message, element.add, read));
    }
    if (end < knownAt(element)) element.knownBy = read;
    if (element.present !== previous && element.present !== read) element.absent = previous;
    element.present = read;
  }
}

/** Place in the history from which the element is known. */
const knownAt = ({ knownBy }: Element): number =>
  knownBy === undefined ? Number.POSITIVE_INFINITY : endOf(knownBy);

const knownTime = ({ knownBy }: Element): number => knownBy?.completion?.time ?? Number.NaN;

const fateOf = ({ present, absent }: Element): 'stable' | 'neverRead' =>
  (present?.invoke.index ?? -1) > (absent?.invoke.index ?? -1) ? 'stable' : 'neverRead';

/** Undefined if no read missed the element after it was known. */
function delayOf(element: Element): number | undefined {
  const { absent } = element;
  if (absent === undefined || absent.invoke.index < knownAt(element)) return undefined;
  return Math.round((absent.invoke.time - knownTime(element)) / 1e6);
}

const MAX_LISTED = 20;

/** Reports and returns the elements that were known when the read began, and that it does not list. */
function judgeLastRead(
  findings: Findings,
  elements: ByValue<Element>,
  read: Operation,
  isLinearizable: boolean,
): readonly Element[] {
  const known = [...elements.values()].filter((element) => knownAt(element) < read.invoke.index);
  // `present` shows only the newest read of an element, so the list of an older read has to be searched.
  const unsure = new Set(known.filter(({ present }) => present !== read));
  for (const value of unsure.size === 0 ? [] : listOf(read.completion?.value))
    unsure.delete(elements.get(value) as Element);
  const lost = [...unsure];
  const [first] = lost;
  if (first === undefined) return lost;
  const { add, knownBy = add, present } = first;
  const name = nameOfElement(first);
  const node = nodeOf(read);
  const nodeName = nodeNameOf(read);
  const where = nodeName === undefined ? '' : ` on node ${nodeName}`;
  const seen =
    present === undefined ? 'no read ever had it' : `last seen by ${operationText(present)}`;
  const lacksFinal = read.invoke.op !== undefined && !isMarkedFinal(read);
  const advice = lacksFinal
    ? ". No final read ran: add final: [{ f: 'read' }] to the workload"
    : '';
  if (lacksFinal && !isLinearizable && lost.every((one) => one.present === undefined)) {
    findings.leaveOpen(`element ${name} is in no read, but it may only be late${advice}`);
    return [];
  }
  const count = `${formatCount(lost.length)} of ${formatCount(known.length)} elements lost${where}`;
  const evidence = `element ${name} is lost: it was known ${sinceText(first)}, but the ${operationText(read)} does not list it; ${seen}${advice}`;
  const story = lost.slice(0, MAX_LISTED).map((one) => `lost: ${operationText(one.add)}`);
  if (lost.length > MAX_LISTED) {
    story.push(
      `and ${formatCount(lost.length - MAX_LISTED)} more, up to ${operationText((lost.at(-1) ?? first).add)}`,
    );
  }
  findings.add({
    ...anomaly('element-lost', inClauses(count, `; ${evidence}`), add, knownBy, read),
    example: nodeName === undefined ? evidence : `on node ${nodeName}, ${evidence}`,
    // The fault that lost the element is near its add, long before the read.
    time: (add.completion ?? add.invoke).time,
    ...(node === undefined ? {} : { nodes: [node] }),
    story,
  });
  return lost;
}

function reportStale(findings: Findings, element: Element): void {
  const { add, knownBy = add, absent } = element;
  if (absent === undefined) return;
  const wording = inClauses(
    `${operationText(absent)} does not list ${nameOfElement(element)}`,
    `, which was known ${sinceText(element)}`,
  );
  findings.add(anomaly('element-stale', wording, add, knownBy, absent));
}

function sinceText(element: Element): string {
  const time = knownTime(element);
  if (!Number.isNaN(time)) return `at ${formatTime(time)}`;
  return `since ${operationText(element.knownBy ?? element.add)}`;
}
