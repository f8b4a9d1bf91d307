/** Histories of 10,000 operations, 10 clients and 5 % unanswered operations. Each should get a verdict within the default budget. */
import { check, historyOf } from '../../../src/api/checker.ts';
import { prngStream } from '../../../src/base/prng.ts';
import {
  longHistory,
  type Shape,
} from '../../../test/unit/checker/linearizability/long-histories.ts';
import { type Subject, subjects } from '../../../test/unit/checker/linearizability/objects.ts';
import { scaled } from '../scale.ts';
import { engineOf } from './data.ts';
import { cpuMs, type Goal } from './measure.ts';

const SHAPE: Shape = { operations: scaled(10_000, 30), clients: 10, unanswered: 50 };
const COLUMNS: Readonly<Record<string, Partial<Shape>>> = {
  valid: {},
  'valid, all unanswered took effect': { effective: 1000 },
  'a stale response': { lie: 'stale' },
  'a response that is nearly right': { lie: 'near' },
  'the response of a new object': { lie: 'initial' },
};

export interface UnansweredOptions {
  readonly seed?: string | undefined;
  /** Only the objects whose name matches this regular expression. */
  readonly only?: string | undefined;
}

export function benchUnanswered(
  { seed = '1', only = '' }: UnansweredOptions,
  print: (line: string) => void,
): Goal[] {
  let unknown = 0;
  let wrong = 0;
  function cellOf(subject: Subject, shape: Shape): string {
    const history = historyOf([...longHistory(subject, prngStream(seed, subject.name), shape)]);
    const begun = process.cpuUsage();
    const found = check(history, subject.model);
    const seconds = (cpuMs(begun) / 1000).toFixed(2);
    if (found.verdict === 'unknown') unknown++;
    if (found.verdict === 'non-linearizable' && shape.lie === undefined) wrong++;
    const failed = found.parts.find((part) => part.verdict === 'non-linearizable');
    const core = failed?.violation.explanation?.core;
    const verdict = core === undefined ? found.verdict : `violation of ${core.length}`;
    return `${verdict}, ${engineOf(found)}, ${seconds} s`;
  }
  const titles = Object.keys(COLUMNS);
  print(`| object | ${titles.join(' | ')} |\n|---|${'---|'.repeat(titles.length)}`);
  for (const subject of subjects.filter(({ name }) => new RegExp(only).test(name))) {
    const cells = Object.values(COLUMNS).map((own) => cellOf(subject, { ...SHAPE, ...own }));
    print(`| ${subject.name} | ${cells.join(' | ')} |`);
  }
  return [
    { what: 'valid histories that were refuted', value: wrong, bound: 0, is: 'most', unit: '' },
    { what: 'histories without a verdict', value: unknown, bound: 0, is: 'most', unit: '' },
  ];
}
