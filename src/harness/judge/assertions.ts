/** Judges the assertions of the tested programs. A broken one is a violation, and a `sometimes` or a `reachable` is a goal. */

import { counted } from '../../base/counted.ts';
import type { Checker } from '../../checker/checker.ts';
import { formatTime } from '../../checker/report.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { Goal } from '../interfaces/result.ts';
import type { Runnable } from '../interfaces/runnable.ts';
import { goalsOfKind } from '../interfaces/workload-goals.ts';
import { CLIENTS } from '../interfaces/world.ts';
import { type Assertion, brokenClauses } from '../output/assertion-line.ts';

const GOAL = 'assertion ';
const LISTED_MAX = 20;

export const isAssertionGoal = (name: string): boolean => name.startsWith(GOAL);

type Noted = Assertion & { readonly node: number };

const whereIs = ({ node, source = 'the test file' }: Noted): string =>
  node === CLIENTS ? `in ${source}` : `on node ${node}`;

export const anomalyOf = (broken: Assertion, where: string): Anomaly => ({
  kind: `broken-${broken.kind}`,
  ...inClauses(...brokenClauses(broken, where)),
  entries: broken.entry === undefined ? [] : [broken.entry],
  ...(broken.place !== undefined && { story: [`at ${broken.place}`] }),
});

const ofChecks = new WeakMap<Evidence, Assertion[]>();

/** The list to which the checks of a run add their own assertions, so that their goals count. */
export function assertionsOfChecks(evidence: Evidence): Assertion[] {
  const found = ofChecks.get(evidence) ?? [];
  ofChecks.set(evidence, found);
  return found;
}

const HOW_TO_FLUSH =
  "Antithesis' SDK for C++ does not flush: add `fflush(file);` after the `fprintf(file, …)` in antithesis_sdk.h. " +
  'With another SDK, let the program run a `reachable` at its start';

export const assertions: Checker<Evidence> = {
  name: 'assertions',
  promise: 'the assertions in the programs hold',
  property: 'Assertion broken',
  layer: 'protocol',
  check(evidence) {
    const notes = factsOf(evidence).notes('assertion');
    const anomalies = notes
      .filter(({ value }) => value.state === 'broken')
      .map(({ value, time }) => {
        const invoke = evidence.history[value.entry ?? -1];
        const operation = invoke === undefined ? '' : ` in ${invoke.f}`;
        return {
          ...anomalyOf(value, `${operation} ${whereIs(value)} at ${formatTime(time)}`),
          ...{ time, nodes: value.node === CLIENTS ? [] : [value.node] },
        };
      });
    const read = notes.filter(({ value }) => ['broken', 'held', 'open'].includes(value.state));
    const looked = new Set(read.map(({ value }) => value.message)).size;
    const result = { checker: 'assertions', looked, items: 'assertions', anomalies };
    const [first] = anomalies;
    if (first !== undefined) return [{ ...result, verdict: 'violation', summary: first.message }];
    const unread = notes.find(({ value }) => value.state === 'unreadable');
    if (unread !== undefined) {
      const summary = `this line of an assertion cannot be read, so a broken one may be hidden: ${unread.value.message}`;
      return [{ ...result, verdict: 'unknown', summary }];
    }
    const cut = notes.find(({ value }) => value.state === 'cut')?.value;
    if (cut !== undefined) {
      const summary = `the file of assertions ${whereIs(cut)} ${cut.message}, so a broken one may be lost. ${HOW_TO_FLUSH}`;
      return [{ ...result, verdict: 'unknown', summary }];
    }
    const overwritten = notes.find(({ value }) => value.state === 'overwritten')?.value;
    if (overwritten !== undefined) {
      const summary = `the file of assertions ${whereIs(overwritten)} ${overwritten.message}, so a broken one may be lost. Let only one process of a node use an SDK`;
      return [{ ...result, verdict: 'unknown', summary }];
    }
    if (looked === 0) return [];
    const summary = `none of ${counted(looked, 'assertion')} was broken`;
    return [{ ...result, verdict: 'pass', summary }];
  },
};

export function assertionGoals(workload: Runnable, evidence: Evidence): Goal[] {
  const mustReach = goalsOfKind(workload, 'assertion').map(({ message }) => message);
  const noted = factsOf(evidence).notes('assertion');
  const notes = [...noted.map(({ value }) => value), ...assertionsOfChecks(evidence)];
  const known = notes.filter(({ kind }) => kind === 'goal').map(({ message }) => message);
  const reached = new Set(notes.filter(({ state }) => state === 'held').map((one) => one.message));
  return [...new Set([...known, ...mustReach])].map((message) => ({
    name: `${GOAL}${JSON.stringify(message)}`,
    isOwed: mustReach.includes(message),
    count: Number(reached.has(message)),
    ...(!reached.has(message) &&
      !known.includes(message) && { detail: 'no assertion with this message has run' }),
  }));
}

/** One line, if the goals of one or many runs include assertions that none of them has reached. */
export function unreachedAssertions(goals: readonly Goal[]): string[] {
  const own = goals.filter(({ name }) => isAssertionGoal(name));
  const names = new Set(own.map(({ name }) => name));
  for (const { name, count } of own) if (count > 0) names.delete(name);
  if (names.size === 0) return [];
  const listed = [...names].slice(0, LISTED_MAX).map((name) => name.slice(GOAL.length));
  const more = names.size > LISTED_MAX ? ` and ${names.size - LISTED_MAX} more` : '';
  return [`these goals of the program were never reached: ${listed.join(', ')}${more}`];
}
