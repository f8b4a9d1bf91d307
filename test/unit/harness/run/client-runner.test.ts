/** What becomes of an operation whose time is over at the very moment at which it could begin. */
import { describe, expect, test } from 'vitest';
import { perform } from '../../../../src/base/task.ts';
import type { Program, ProgramOutcome } from '../../../../src/client/core/program.ts';
import { HistoryRecorder } from '../../../../src/harness/history/history.ts';
import type { OperationResult } from '../../../../src/harness/interfaces/workload.ts';
import type { World, WorldClient } from '../../../../src/harness/interfaces/world.ts';
import { ClientRunner, type RunContext } from '../../../../src/harness/run/client-runner.ts';
import { zookeeper } from '../../../../src/systems/zookeeper/system.ts';

/** One client of a world in which everything happens when the test says so. */
function stage({ limitMs }: { readonly limitMs?: number } = {}) {
  const recorder = new HistoryRecorder({ nowNs: () => 0 } as World, 1);
  const timers: { action: () => void; isOn: boolean }[] = [];
  let program: Program<unknown> | undefined;
  let ended: (outcome: ProgramOutcome) => void = () => {};
  let hasActed = false;
  let clients = 0;
  const client: WorldClient = {
    id: 0,
    run: (body, done) => {
      program = body;
      ended = done;
      // As in every world: the cancellation takes effect later.
      return { cancel: () => {} };
    },
    session: () => ({ state: 'connecting', sessionId: 0n, server: undefined }) as never,
    drop: () => {},
  };
  const run = {
    plan: { seed: 'f', knobs: { operationTimeoutMs: 10, sessionTimeoutMs: 10 } },
    world: {
      machines: { kind: 'real' },
      nowNs: () => 0,
      connect: () => {
        clients++;
        return client;
      },
      schedule: (_: number, action: () => void) => {
        const timer = { action, isOn: true };
        timers.push(timer);
        return {
          cancel: () => {
            timer.isOn = false;
          },
        };
      },
    },
    workload: {
      system: zookeeper,
      *operation(): Program<OperationResult> {
        hasActed = true;
        yield { call: 'connected' };
        return { type: 'ok' };
      },
    },
    recorder,
    journal: { observer: () => () => {} },
    problem: () => {},
  } as unknown as RunContext;
  const runner = new ClientRunner(run, { id: 0, servers: [1], startNs: 0, firstProcess: 0 });
  const op = { id: 'c0-0', f: 'put', ...(limitMs === undefined ? {} : { limitMs }) };
  perform(runner.runOne(op), () => {});
  const body = program as unknown as Program<unknown>;
  return {
    begin: () => {
      for (let turn = 0; turn < 2; turn++) body.next();
    },
    clients: () => clients,
    connect: () => {
      let step = body.next();
      for (let turn = 0; turn < 5 && step.done !== true; turn++) step = body.next();
      if (step.done === true) ended({ ok: true, value: step.value } as never);
    },
    timeOut: () => {
      for (const { action, isOn } of timers) if (isOn) action();
    },
    hasActed: () => hasActed,
    last: () => recorder.entries.at(-1),
    endings: () => recorder.entries.slice(1).map(({ type, error }) => [type, error]),
  };
}

describe('an operation', () => {
  test('that was reported as never begun does not begin afterwards', () => {
    const { timeOut, connect, hasActed, endings, last } = stage();
    timeOut();
    connect();
    expect(hasActed()).toBe(false);
    expect(endings()).toEqual([['fail', 'NotConnected']]);
    expect(last()).toMatchObject({ isAnswered: false });
  });

  test('that began in time ends as it ended', () => {
    const { timeOut, connect, hasActed, endings } = stage();
    connect();
    timeOut();
    expect(hasActed()).toBe(true);
    expect(endings()).toEqual([['ok', undefined]]);
  });

  test.each([
    ['without an answer ends its client', {}, 'timeout', 2],
    ['that its client cancels leaves the session open', { limitMs: 5 }, 'Cancelled', 1],
  ])('%s', (_, options, error, count) => {
    const { begin, timeOut, clients, endings } = stage(options);
    begin();
    timeOut();
    expect(endings()).toEqual([['info', error]]);
    expect(clients()).toBe(count);
  });
});
