/** The check of planted bugs must notice each way in which a bug decays, and the repair must end the decay. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { regressionOf } from '../../src/main-job/testbeds/regression.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { readRegression } from '../support/harness/regressions.ts';
import { simulatorWith } from '../support/planted/patched-engine.ts';
import { type PlantedBug, regressionBug, whyDecayed } from '../support/planted/planted-bugs.ts';
import { repair } from '../support/planted/repair.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-repair-'));
afterAll(() => rmSync(folder, { recursive: true }));

const plan = engine.generatePlan({
  ...{ seed: '1', nemesis: [], nodes: 1, concurrency: 2, timeLimitMs: 1000, world: 'simulation' },
  workload: engine.workloads.get('counter') as Workload,
  settings: { hasLogDirectory: 1 },
});
const withoutWork: Plan = { ...plan, clients: [] };
const options = { seed: '1', runs: 40, shrinkRuns: 20 };

/** Every run shows this bug: the server does not flush the directory above its log directory. */
const regression = { ...regressionBug('new-directory-not-durable.json'), plan };

/** The same place with another text. */
function replacedBy(change: (find: string) => string, kind: PlantedBug['kind']): PlantedBug {
  const patches = regression.patches.map((one) => ({ ...one, replacement: change(one.find) }));
  return { ...regression, kind, patches };
}

test('the engine without a bundle runs a plan as the usual one does, also after a patched run', () => {
  const patched = simulatorWith(regression.patches)(plan, true).result;
  const { traceHash, sentence } = engine.simulate({ plan, keep: 'never' }).result;
  expect(patched.traceHash).not.toBe(traceHash);
  expect(simulatorWith([])(plan, true).result).toMatchObject({ traceHash, sentence });
});

describe('the check', () => {
  test.each([
    ['regression', 'With the bug, the plan ends as pass'],
    ['zoo', 'changes neither the trace nor the history'],
  ] as const)('notices a patch of kind %s that does nothing', (kind, why) => {
    expect(whyDecayed({ ...regression, kind })).toBeUndefined();
    expect(whyDecayed(replacedBy((find) => `${find} // The same.`, kind))).toContain(why);
  });

  test('refuses a regression that is not exercised without its bug', () => {
    const why = whyDecayed({ ...regression, plan: withoutWork });
    expect(why).toContain('Without the bug, the plan ends as not-exercised');
  });

  test('does not offer a new plan if the present code fails', () => {
    const hopeless = { ...plan, final: { ...plan.final, timeoutMs: 0 } };
    expect(() => whyDecayed({ ...regression, plan: hopeless })).toThrow('a new plan would hide it');
  });

  test('stops an endless loop', () => {
    const { patches } = replacedBy(() => 'for (;;);', 'zoo');
    expect(() => simulatorWith(patches, 200)(plan, false)).toThrow('Look for an endless loop');
  });

  test.each([
    ['calls a function that is gone', replacedBy(() => 'Math.gone();', 'zoo'), 'no longer fits'],
    ['is missing', { ...regression, patches: [] }, 'has no "bug"'],
    [
      'names a file that is not simulated',
      { ...regression, patches: [{ file: 'src/server/main.ts', find: 'a', replacement: 'b' }] },
      'does not load src/server/main.ts',
    ],
  ])('refuses a patch that %s', (_, bug, why) => {
    expect(() => whyDecayed(bug)).toThrow(why);
  });
});

describe('the repair', () => {
  test('finds and shrinks a plan, and stores it on one line of a file of the earlier form', () => {
    const file = join(folder, 'indented.json');
    const { why, bug } = readRegression('new-directory-not-durable.json');
    writeFileSync(file, JSON.stringify({ why, bug, plan: withoutWork }, null, 1));
    const decayed = regressionBug(file);
    const repaired = repair(decayed, [], options);
    if (repaired === undefined) expect.fail('The search found no plan.');
    decayed.store(repaired.plan);
    expect(whyDecayed(regressionBug(file))).toBeUndefined();
    expect(readRegression(file)).toEqual({ why, bug, plan: repaired.plan });
    expect(repaired.plan.clients.flatMap(({ ops }) => ops).length).toBeLessThan(10);
    expect(readFileSync(file, 'utf8')).toMatch(/\n {2}"plan": \{.*\}\n\}\n$/);
  });

  test('finds a plan for a new entry of the zoo', () => {
    const patches = patchesOf(zooEntries(['ack-before-flush']));
    const entry = { ...regression, kind: 'zoo', patches, plan: undefined } as const;
    expect(whyDecayed(entry)).toContain('has no plan');
    expect(whyDecayed({ ...entry, plan: repair(entry, [], options)?.plan })).toBeUndefined();
  });

  test('gives up on a patch that does nothing', () => {
    const harmless = replacedBy((find) => `${find} // The same.`, 'regression');
    expect(repair(harmless, [], { ...options, runs: 3 })).toBeUndefined();
  });

  test('refuses an unknown name', () => {
    const words = ['run', '-s', 'repair-plans', '--', 'half-is-enugh'];
    const { status, stderr } = spawnSync('npm', words, { cwd: projectRoot, encoding: 'utf8' });
    expect([status, stderr]).toEqual([64, expect.stringContaining('Did you mean half-is-enough?')]);
  });
});

test.each([[[]], [['half-is-enough']], [['files-never-flushed']]])(
  'the regression.json of `shrink` opens, with the patches of %j',
  (zoo) => {
    const file = join(folder, 'regression.json');
    const { result } = engine.simulate({ plan, keep: 'never' });
    writeFileSync(file, regressionOf({ ...plan, zoo }, result));
    expect(regressionBug(file)).toMatchObject({ plan, patches: patchesOf(zooEntries(zoo)) });
  },
);

test('a file that is not a regression is refused with its name', () => {
  const file = join(folder, 'wrong.json');
  writeFileSync(file, '{"why": "It has no plan."}');
  expect(() => readRegression(file)).toThrow(/wrong\.json is not a regression: .*\n.*at plan/);
});
