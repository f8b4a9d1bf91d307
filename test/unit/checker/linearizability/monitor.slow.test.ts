import { expect, test } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { Monitor } from '../../../../src/checker/linearizability/monitor.ts';
import { counterModel } from '../../../../src/checker/models/counter.ts';

const event = (process, type, f, value) => ({ process, type, f, value });

test('the monitor keeps as much after a hundred thousand operations as after a hundred', () => {
  const prng = prngStream('monitor', 'long');
  const monitor = new Monitor(counterModel());
  let count = 0;
  let most = 0;
  const running = new Map<number, number | undefined>();
  for (let turn = 0; turn < 300_000; turn++) {
    const process = prng.int(0, 3);
    if (!running.has(process)) {
      running.set(process, undefined);
      monitor.push(event(process, 'invoke', 'increment'));
    } else if (running.get(process) === undefined) {
      running.set(process, ++count);
    } else {
      monitor.push(event(process, 'ok', 'increment', running.get(process)));
      running.delete(process);
    }
    const { configurations, waiting } = monitor.size;
    most = Math.max(most, configurations + waiting);
  }
  expect(count).toBeGreaterThan(90_000);
  expect(most).toBeLessThan(200);
  expect(JSON.stringify(monitor.checkpoint()).length).toBeLessThan(20_000);
  expect(monitor.end().verdict).toBe('linearizable');
});
