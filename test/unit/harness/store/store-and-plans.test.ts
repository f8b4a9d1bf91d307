import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { generatePlan, type PlanOptions } from '../../../../src/harness/generate/generator.ts';
import { observerOf } from '../../../../src/harness/interfaces/observer.ts';
import { planHash, toJson } from '../../../../src/harness/plan/plan-hash.ts';
import { followLatest } from '../../../../src/harness/store/latest-run.ts';
import { parsePlan, readPlan } from '../../../../src/harness/store/plan-file.ts';
import { createRunDirectory } from '../../../../src/harness/store/store.ts';
import { HarnessError } from '../../../../src/harness/support/harness-error.ts';
import { workloads } from '../../../../workloads/index.ts';

const options: PlanOptions = {
  seed: '5eed',
  workload: workloads.get('register') as PlanOptions['workload'],
  nemesis: ['kill', 'partition-one', 'clock-bump'],
  nodes: 3,
  concurrency: 4,
  timeLimitMs: 8000,
  world: 'simulation',
};

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'umpire-store-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const codeOf = (action: () => unknown): string => {
  try {
    action();
  } catch (error) {
    if (error instanceof HarnessError) return error.code;
    throw error;
  }
  return 'nothing was thrown';
};

describe('plans', () => {
  test('depend on the seed alone, hold every fault asked for, and survive a file', () => {
    const plan = generatePlan(options);
    expect(planHash(generatePlan(options))).toBe(planHash(plan));
    expect(planHash(generatePlan({ ...options, seed: '5eee' }))).not.toBe(planHash(plan));
    const kinds = new Set(plan.faults.map((fault) => fault.kind));
    expect([...kinds].sort()).toEqual([...options.nemesis].sort());
    expect(planHash(parsePlan(toJson(plan), 'plan.json'))).toBe(planHash(plan));
    expect(new Set(plan.faults.map((fault) => fault.id)).size).toBe(plan.faults.length);
  });

  test('even a short run has room for each fault', () => {
    const all = ['kill', 'kill-all', 'pause', 'clock-bump', 'clock-strobe', 'power-loss'];
    const plan = generatePlan({ ...options, nemesis: all, timeLimitMs: 3000 });
    expect(new Set(plan.faults.map((fault) => fault.kind)).size).toBe(all.length);
  });

  test("faults start at steps that the logs of Apache's servers show, and else by time", () => {
    const actsOf = (system?: string): readonly string[] =>
      [1, 2, 3, 4].flatMap((seed) => {
        const other = { seed: `${seed}`, world: 'namespace' as const, nemesis: ['kill', 'pause'] };
        const drawn = { ...options, ...other, ...(system === undefined ? {} : { system }) };
        return generatePlan(drawn).faults.flatMap(({ start }) => start.when?.act ?? []);
      });
    const logged = Object.values(observerOf(options.workload.system, 'logs').steps);
    expect(actsOf('apache')).not.toEqual([]);
    for (const act of actsOf('apache')) expect(logged).toContain(act);
    expect(actsOf()).toEqual([]);
  });

  test('that are missing, foreign or of another version are refused by name', () => {
    expect(codeOf(() => readPlan(join(root, 'none.json')))).toBe('plan-missing');
    expect(codeOf(() => parsePlan('{', 'x'))).toBe('plan-foreign');
    expect(codeOf(() => parsePlan('{"name":"left-pad"}', 'x'))).toBe('plan-foreign');
    const plan = generatePlan(options);
    expect(codeOf(() => parsePlan(toJson({ ...plan, v: 99 }), 'x'))).toBe('plan-version');
    expect(codeOf(() => parsePlan(toJson({ ...plan, extra: 1 }), 'x'))).toBe('plan-foreign');
  });
});

describe('the store', () => {
  test('keeps runs of one moment apart and points latest at the newest', () => {
    const first = createRunDirectory(root, 'register-kill-1', 1_700_000_000_000);
    const second = createRunDirectory(root, 'register-kill-1', 1_700_000_000_000);
    expect(first.path).not.toBe(second.path);
    expect(realpathSync(followLatest(join(root, 'latest')))).toBe(realpathSync(second.path));
    const plan = generatePlan(options);
    second.writePlan(plan);
    expect(planHash(second.readPlan())).toBe(planHash(plan));
  });

  test('reads back what it wrote', () => {
    const run = createRunDirectory(root, 'x', 0);
    const history = [
      { index: 0, process: 0, type: 'invoke', f: 'write', value: 1, time: 5 },
      { index: 1, process: 'nemesis', type: 'info', f: 'kill', time: 7 },
    ] as const;
    run.writeEvidence({ history, events: new Map([[2, []]]) });
    expect(run.readHistory()).toEqual(history);
    expect(run.readEvents(2)).toEqual([]);
    expect(codeOf(() => run.readResult())).toBe('run-missing');
  });

  test('says clearly where it cannot write', () => {
    const file = join(root, 'file');
    writeFileSync(file, '');
    expect(codeOf(() => createRunDirectory(join(file, 'below'), 'x', 0))).toBe('store-unwritable');
  });
});

test('a file that was cut off is named', () => {
  const directory = createRunDirectory(root, 'lock', 0);
  directory.write('result.json', '{"verdict": "pa');
  directory.write('history.ndjson', '{"index":0}\n{"ind');
  for (const read of [() => directory.readResult(), () => directory.readHistory()]) {
    expect(codeOf(read)).toBe('damaged-file');
  }
});

test('Git ignores a new folder `store`, and no other folder of results', () => {
  mkdirSync(join(root, 'own/store/sources'), { recursive: true });
  const isIgnored = ['store', 'results', 'own/store'].map((folder) => {
    createRunDirectory(join(root, folder), 'run', 0);
    return existsSync(join(root, folder, '.gitignore'));
  });
  expect(isIgnored).toEqual([true, false, false]);
});
