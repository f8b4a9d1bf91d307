/** Histories in which most operations have no answer, as they are after a long partition. */
import { describe, expect, test } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { type HistoryEvent, historyOf } from '../../../../src/checker/history/builder.ts';
import type { History } from '../../../../src/checker/history/columns.ts';
import { check } from '../../../../src/checker/linearizability/decide.ts';
import { describeVerdict } from '../../../../src/checker/linearizability/describe-verdict.ts';
import { queueModel, stackModel } from '../../../../src/checker/models/containers.ts';
import { counterModel } from '../../../../src/checker/models/counter.ts';
import { casRegisterModel } from '../../../../src/checker/models/register.ts';
import { scripted } from './script.ts';

/** One register with five values. Its last read answers null, which is the initial value. */
function staleRead(refused: number): History {
  const random = prngStream('many crashes', 'register');
  const events: HistoryEvent[] = [];
  let process = 0;
  let state: number | null = null;
  const add = (f: string, type: 'ok' | 'info' | 'fail', value: unknown, answer = value): void => {
    events.push({ process, type: 'invoke', f, value }, { process, type, f, value: answer });
    process++;
  };
  for (let turn = 0; turn < 300; turn++) {
    const value = random.int(1, 5);
    if (turn % 10 === 0) {
      state = value;
      add('write', 'ok', value);
    } else if (turn % 10 === 1) {
      add('read', 'ok', undefined, state);
    } else {
      add('cas', 'info', [value, random.int(1, 5)]);
      add('write', 'info', random.int(1, 5));
    }
    for (let nth = 0; nth < refused; nth++) add('read', 'fail', undefined);
  }
  add('read', 'ok', undefined, null);
  return historyOf(events);
}

describe('a stale read among many operations without an answer', () => {
  test.each([0, 2])('is found with two operations as its core, %i refused between', (refused) => {
    const { verdict, parts } = check(staleRead(refused), casRegisterModel(), {
      budget: { maxSteps: 1_000_000 },
    });
    expect(verdict).toBe('non-linearizable');
    const [part] = parts;
    const explanation =
      part?.verdict === 'non-linearizable' ? part.violation.explanation : undefined;
    expect(explanation?.core).toHaveLength(2);
    expect(explanation?.isIrreducible).toBe(true);
  });
});

test('an explanation does not blame a read that several unanswered operations make legal', () => {
  const history = scripted(
    '0> add 1; 0<; 1> add 10; 1?; 2> add 100; 2?; 3> read; 3< 11; 3> read; 3< 101',
  );
  const text = describeVerdict(check(history, counterModel()), history, counterModel());
  expect(text).toContain(
    'after add 1, perhaps add 10 (info), read → 11: read → 101 has to be next',
  );
  expect(text).not.toContain('read → 11 has to be next');
});

test('a violation that the second search cannot finish is still called certain', () => {
  const history = scripted('0> add 1; 0<; 1> read; 1< 1; 1> read; 1< 0');
  const verdict = check(history, counterModel());
  // It takes thousands of operations to reach the limit of the second search.
  verdict.parts[0].violation.explanation.confirmedBy = undefined;
  expect(describeVerdict(verdict, history, counterModel())).toContain('The violation is certain');
});

test.each([
  [queueModel(), 'enqueue', 'dequeue', 2, 1],
  [stackModel(), 'push', 'pop', 1, 2],
])('an explanation shows that no unanswered removal took the overtaken value: %#', (...row) => {
  const [model, insert, remove, first, second] = row;
  const history = scripted(`1> ${remove}; 1?; 0> ${insert} 1; 0< 1; 0> ${insert} 2; 0< 2
    0> ${remove}; 0< ${first}; 0> ${remove}; 0< ${second}`);
  expect(describeVerdict(check(history, model), history, model)).toMatch(
    new RegExp(`├ ${remove} → ${first} ┤[^]*├ ${remove} → ${second} ┤`),
  );
});
