/** Judges the assertions of the tested programs. A broken one is a violation, and a `sometimes` or a `reachable` is a goal. */
import { counted } from '../../base/counted.ts';
import { type Anomaly, type Checker, formatTime } from '../../checker/doors/results.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { Goal } from '../interfaces/result.ts';
import type { Workload } from '../interfaces/workload.ts';
import { CLIENTS } from '../interfaces/world.ts';
import { describeBroken } from '../output/assertion-line.ts';

const GOAL = 'assertion ';
const LISTED_MAX = 20;

export const isAssertionGoal = (name: string): boolean => name.startsWith(GOAL);

export const assertions: Checker<Evidence> = {
  name: 'assertions',
  promise: 'the assertions in the programs hold',
  property: 'Assertion broken',
  layer: 'protocol',
  check(evidence) {
    const notes = factsOf(evidence).notes('assertion');
    if (notes.length === 0) return [];
    const anomalies = notes
      .filter(({ value }) => value.state === 'broken')
      .map(({ value, time }): Anomaly => {
        const { node, source = 'the test file', place } = value;
        const where = node === CLIENTS ? `in ${source}` : `on node ${node}`;
        return {
          kind: `broken-${value.kind}`,
          message: describeBroken(value, ` ${where} at ${formatTime(time)}`),
          ...{ time, entries: [], nodes: node === CLIENTS ? [] : [node] },
          ...(place !== undefined && { story: [`at ${place}`] }),
        };
      });
    const looked = new Set(notes.map(({ value }) => value.message)).size;
    const result = { checker: 'assertions', looked, items: 'assertions', anomalies };
    const [first] = anomalies;
    if (first !== undefined) return [{ ...result, verdict: 'violation', summary: first.message }];
    const unread = notes.find(({ value }) => value.state === 'unreadable');
    if (unread !== undefined) {
      const summary = `this line of an assertion cannot be read, so a broken one may be hidden: ${unread.value.message}`;
      return [{ ...result, verdict: 'unknown', summary }];
    }
    const summary = `none of ${counted(looked, 'assertion')} was broken`;
    return [{ ...result, verdict: 'pass', summary }];
  },
};

export function assertionGoals({ mustReach = [] }: Workload, evidence: Evidence): Goal[] {
  const notes = factsOf(evidence)
    .notes('assertion')
    .map(({ value }) => value);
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
