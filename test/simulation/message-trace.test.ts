/** A violation in simulation comes with its messages, for every kind of system. */

import { expect, test } from 'vitest';
import type { Checker } from '../../src/checker/checker.ts';
import type { CheckVerdict } from '../../src/checker/verdict.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Evidence } from '../../src/harness/interfaces/evidence.ts';
import { observersExcept } from '../../src/harness/interfaces/observer.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { type MessageTrace, messagesUnderWay } from '../../src/harness/messages/message-trace.ts';
import { makeEngine } from '../../src/jobs/engine/engine.ts';
import { defineNode } from '../../src/systems/maelstrom/node/node.ts';
import { defaultParams } from '../../src/systems/maelstrom/params.ts';
import { makeWorkloads } from '../../src/systems/maelstrom/workloads/index.ts';
import { workloads } from '../../workloads/index.ts';

const register = workloads.get('register') as Workload;

/** The workload, with a checker that finds a violation at that time; undefined for none. */
function accusing(workload: Workload, timeNs: number | undefined) {
  const found = { kind: 'accused', message: 'it was accused', entries: [], time: timeNs ?? 0 };
  const verdict: CheckVerdict = timeNs === undefined ? 'pass' : 'violation';
  const accuser: Checker<Evidence> = {
    ...{ name: 'accuser', promise: 'nothing happens' },
    check: () => [
      {
        ...{ checker: 'accuser', verdict, looked: 1, items: 'runs', summary: 'it was accused' },
        anomalies: timeNs === undefined ? [] : [found],
      },
    ],
  };
  return makeEngine(new Map([[workload.name, { ...workload, checkers: [accuser] }]]));
}

/** Finds a violation while one node is cut off, and checks what all systems have in common. */
function traceOfPartition(workload: Workload) {
  const plan = generatePlan({
    ...{ seed: '5eed', workload, nemesis: ['partition-one'], nodes: 3, concurrency: 3 },
    ...{ timeLimitMs: 4_000, world: 'simulation' },
  });
  const calm = accusing(workload, undefined).simulate({ plan, keep: 'always' });
  expect(calm.recording?.messageTrace).toBeUndefined();
  const cut = calm.result.faults.find(({ verified }) => verified !== undefined);
  const { result, recording } = accusing(workload, cut?.verified).simulate({
    plan,
    keep: 'unless-pass',
  });
  expect([result.verdict, result.traceHash]).toEqual(['violation', calm.result.traceHash]);

  const trace = recording?.messageTrace as MessageTrace;
  const atUs = (cut?.verified ?? 0) / 1000;
  expect(trace.toUs).toBeGreaterThan(atUs);
  const open = trace.cuts.filter(({ fromUs, toUs }) => fromUs <= atUs && atUs < (toUs ?? Infinity));
  const between = open.filter(({ from, to }) => typeof from === typeof to);
  expect(between).toHaveLength(2);
  const held = messagesUnderWay(trace, atUs).filter(({ isHeld }) => isHeld);
  expect(held.length).toBeGreaterThan(0);
  for (const { from, to } of [...between, ...held.map(({ message }) => message)]) {
    expect([from, to]).toContain(cut?.nodes[0]);
  }
  const arrived = trace.messages.filter(({ arrivedUs }) => arrivedUs !== null);
  expect(arrived.map(({ from }) => from)).toContain('client 0');
  return { recording, trace, texts: new Set(arrived.map(({ text }) => text)) };
}

test("ZooKeeper's messages have their names and fields", () => {
  const { trace, texts } = traceOfPartition(register);
  for (const name of ['request', 'reply', 'PROPOSAL', 'ACK']) expect(texts).toContain(name);
  expect(texts).not.toContain('');
  expect(trace.messages.find(({ text }) => text === 'COMMIT')?.detail).toMatch(/^zxid=0x/);
  expect(trace.nodeNames).toEqual(['server 1', 'server 2', 'server 3']);
});

test('the messages of cores without a decoder have their sizes', () => {
  const system = { ...register.system, observers: observersExcept(register.system, 'wires') };
  const { texts } = traceOfPartition({ ...register, system });
  expect([...texts]).toContainEqual(expect.stringMatching(/^\d+ B$/));
});

test("Maelstrom's messages have their types, and the second run reports none of them", () => {
  const node = defineNode((self) => {
    self.on<{ echo: string }>('echo', ({ echo }) => {
      for (const other of self.others) self.send(other, { type: 'hello', echo });
      return { echo };
    });
    self.on('hello', () => undefined);
  });
  let starts = 0;
  const echo = makeWorkloads({ ...defaultParams, bin: '' }, node, (step, { src, body }) => {
    if (step === 'send' && body.type === 'init_ok' && src === 'n1') starts++;
  }).get('echo') as Workload;
  const { trace, texts } = traceOfPartition(echo);
  expect(texts).toEqual(new Set(['echo', 'echo_ok', 'hello']));
  expect(trace.nodeNames).toContain('n1');
  expect(trace.messages.find(({ text }) => text === 'hello')?.detail).toMatch(/^echo="/);
  expect(starts).toBe(2);
});
