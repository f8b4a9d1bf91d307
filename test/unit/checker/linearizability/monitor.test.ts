import { describe, expect, test } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { type HistoryEvent, historyOf } from '../../../../src/checker/history/builder.ts';
import { parseJson } from '../../../../src/checker/history/json.ts';
import { jsonText } from '../../../../src/checker/history/values.ts';
import { check } from '../../../../src/checker/linearizability/decide.ts';
import {
  Monitor,
  type MonitorCheckpoint,
  type MonitorViolation,
} from '../../../../src/checker/linearizability/monitor.ts';
import { registerModel } from '../../../../src/checker/models/register.ts';
import { drawEvents, subjects } from './objects.ts';

const event = (
  process: number,
  type: HistoryEvent['type'],
  f: string,
  value?: unknown,
  key?: string,
): HistoryEvent => ({ process, type, f, value, key });

describe('Monitor', () => {
  test.each(subjects)('says what the search says, also across checkpoints: $name', (subject) => {
    const prng = prngStream('monitor', subject.name);
    for (let run = 0; run < 300; run++) {
      const events = drawEvents(subject, prng, { operations: 8, clients: 4, lies: 150 });
      const cut = prng.int(0, events.length * 2);
      let monitor = new Monitor(subject.model);
      events.forEach((next, at) => {
        if (at === cut) {
          const text = JSON.stringify(monitor.checkpoint());
          monitor = Monitor.resume(subject.model, JSON.parse(text) as MonitorCheckpoint);
        }
        monitor.push(next);
      });
      const expected = check(historyOf(events), subject.model, { isExplained: false });
      monitor.end();
      // The monitor refuses a grant without a token, which the search calls illegal.
      const { verdict, unknown } = monitor.verdict();
      const isRefused = subject.model.name === 'fenced-lock' && unknown[0]?.cause === 'model-error';
      expect(isRefused ? 'non-linearizable' : verdict, `run ${run}`).toBe(expected.verdict);
    }
  });

  test('reports a violation as soon as all concurrent operations have ended', () => {
    const violations: MonitorViolation[] = [];
    const monitor = new Monitor(registerModel({ init: 0 }), {
      onViolation: (violation) => violations.push(violation),
    });
    monitor.push(event(0, 'invoke', 'write', 1, 'x'));
    monitor.push(event(0, 'ok', 'write', 1, 'x'));
    monitor.push(event(2, 'invoke', 'write', 5, 'x'));
    monitor.push(event(1, 'invoke', 'read', null, 'x'));
    monitor.push(event(1, 'ok', 'read', 0, 'x'));
    // The write of 5 might still fail or write what was read.
    expect(violations).toEqual([]);
    monitor.push(event(2, 'ok', 'write', 5, 'x'));
    expect(violations).toHaveLength(1);
    expect(violations[0]).toMatchObject({ key: 'x', event: 5, op: { f: 'read', output: 0 } });
    expect(violations[0]?.reasons).toContain('the register holds 1, not 0');
    // Other keys go on.
    monitor.push(event(3, 'invoke', 'read', null, 'y'));
    monitor.push(event(3, 'ok', 'read', 0, 'y'));
    expect(monitor.end()).toMatchObject({ verdict: 'non-linearizable', events: 8 });
    expect(violations).toHaveLength(1);
  });

  test('a checkpoint keeps all digits of large numbers', () => {
    const [value, next] = [451000000000000001n, 451000000000000002n];
    const first = new Monitor(registerModel());
    first.push({ process: 0, type: 'invoke', f: 'write', value });
    first.push({ process: 0, type: 'ok', f: 'write', value });
    const checkpoint = parseJson(jsonText(first.checkpoint())) as MonitorCheckpoint;
    const verdicts = [value, next].map((answer) => {
      const second = Monitor.resume(registerModel(), checkpoint);
      second.push({ process: 1, type: 'invoke', f: 'read' });
      second.push({ process: 1, type: 'ok', f: 'read', value: answer });
      return second.end().verdict;
    });
    expect(verdicts).toEqual(['linearizable', 'non-linearizable']);
  });

  test('gives up honestly: too many configurations, too much that waits, a model that throws', () => {
    const wide = new Monitor(registerModel({ init: 0 }), { maxConfigurations: 3 });
    for (let process = 0; process < 6; process++) {
      wide.push(event(process, 'invoke', 'write', process));
    }
    for (let process = 0; process < 6; process++) wide.push(event(process, 'ok', 'write', process));
    expect(wide.end()).toMatchObject({ verdict: 'unknown', unknown: [{ cause: 'bytes' }] });

    const stuck = new Monitor(registerModel({ init: 0 }), { maxWaiting: 10 });
    stuck.push(event(9, 'invoke', 'write', 1));
    for (let at = 0; at < 10; at++) {
      stuck.push(event(0, 'invoke', 'write', 2));
      stuck.push(event(0, 'ok', 'write', 2));
    }
    expect(stuck.end()).toMatchObject({ verdict: 'unknown', unknown: [{ cause: 'bytes' }] });

    const throwing = new Monitor({
      ...registerModel(),
      step: () => {
        throw new Error('no');
      },
    });
    throwing.push(event(0, 'invoke', 'write', 1));
    throwing.push(event(0, 'ok', 'write', 1));
    expect(throwing.end()).toMatchObject({ unknown: [{ cause: 'model-error' }] });
  });
});
