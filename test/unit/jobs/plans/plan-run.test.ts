import { describe, expect, test } from 'vitest';
import { defineFault, defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { parseRunOptions } from '../../../../src/cli/shared/run-options.ts';
import { faultKindsOf } from '../../../../src/harness/nemesis/faults.ts';
import { contextFor } from '../../../../src/jobs/engine/run-context.ts';
import { checkFaults, planRun, possibleFaults } from '../../../../src/jobs/plans/plan-run.ts';
import { testbedOf } from '../../../../src/jobs/test-file/system-file.ts';
import { mockSystem } from '../../../support/harness/mock-cluster.ts';

test('a fault is possible with enough servers, and some only with an odd number of them', () => {
  const asked = ['kill', 'members'];
  expect([1, 3, 4, 5].map((nodes) => possibleFaults(asked, nodes))).toEqual([
    ['kill'],
    asked,
    ['kill'],
    asked,
  ]);
});

/** A request for a system without `clock` and `linkProbe`. Nothing here starts a node. */
function asking(options, definition = {}, more = {}) {
  const program = () => ({ command: ['node', import.meta.filename] });
  const system = defineSystem({ ...mockSystem, program, ...definition });
  const workload = defineWorkload(system, {
    name: 'reads',
    draw: () => ({ f: 'read' }),
    operations: { read: async () => 1 },
    setup: async () => {},
    check: () => [],
  });
  const lines = [];
  const context = contextFor(
    testbedOf({ path: 'umpire.ts', workloads: new Map([['reads', workload]]) }),
    { progress: { update() {}, line: (text) => lines.push(text) } },
  );
  const parsed = parseRunOptions({ seed: '1', ...options }, faultKindsOf(system));
  const request = { ...parsed, workloads: ['reads'], ...more };
  return {
    lines,
    check: (world) => checkFaults(request, world, context),
    plan: (world) => planRun(request, 'reads', world, context),
  };
}

describe.skipIf(process.platform === 'win32')('before any node starts', () => {
  test.each([
    ['partition', 'The family partition', 'linkProbe'],
    ['kill,partition', 'The family partition', 'linkProbe'],
    ['crash,partition-one', 'The fault partition-one', 'linkProbe'],
    ['clock', 'The family clock', '`clock`'],
  ])('--nemesis %s is refused with a setting and a world that can', async (nemesis, title, why) => {
    const { check, plan } = asking({ nemesis });
    for (const ask of [check, plan]) {
      await expect(ask('process')).rejects.toMatchObject({
        code: 'fault-not-injectable',
        message: `${title} cannot be injected in real processes here.`,
        why: expect.stringContaining(why),
        advice: expect.stringMatching(/or use --world (namespace|simulation)/),
      });
    }
  });

  test('a running cluster refuses partitions, also beside faults that it has', async () => {
    const running = { nodes: ['a:1', 'b:1', 'c:1'], commands: { kill: 'true' } };
    const { check } = asking({ nemesis: 'kill,partition' }, {}, { running });
    await expect(check('running')).rejects.toMatchObject({
      why: expect.stringContaining('--connect'),
    });
  });

  test('a simulation refuses the async functions of an own fault', async () => {
    const faults = [defineFault({ name: 'crash', start() {}, verify: () => true })];
    await expect(
      asking({ nemesis: 'crash' }, { faults }).check('simulation'),
    ).rejects.toMatchObject({
      message: 'The fault crash cannot be injected in the simulation here.',
      why: 'it needs real servers',
    });
  });

  test('a family that runs in part says what it leaves out', async () => {
    const kind = (id) => ({ faults: id < 3 });
    const { check, plan, lines } = asking({ nemesis: 'partition' }, { kind });
    await check('simulation');
    expect(lines).toEqual([
      'left out: partition-majorities-ring (it needs 3 nodes that faults may target, and mock has 2: raise --nodes)',
    ]);
    expect(new Set((await plan('simulation')).faults.map((fault) => fault.kind)).size).toBe(4);
  });

  test('default faults that cannot run are left out, and only the check says so', async () => {
    const { check, plan, lines } = asking({});
    const { faults } = await plan('process');
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['kill', 'kill-all', 'pause']));
    expect(lines).toEqual([]);
    await check('process');
    expect(lines).toContain(
      'left out: clock-bump, clock-strobe, clock-rate (the system has no `clock` to verify it by)',
    );
  });

  test('the only run must have room for each named fault', async () => {
    const options = { nemesis: 'kill,pause', faultLength: '5s', timeLimit: '7s' };
    await expect(asking(options).plan('process')).rejects.toThrow('does not fit into a run of 7 s');
    expect((await asking({ ...options, runs: '2' }).plan('process')).faults).toHaveLength(1);
  });
});
