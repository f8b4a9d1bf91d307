/** Nothing in a test file is ignored in silence. */
import assert from 'node:assert';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { defineModel } from '../../../../src/api/checker.ts';
import { defineSystem, defineWorkload, Refused } from '../../../../src/api/harness.ts';
import { always, sometimes } from '../../../../src/assertions/assertions.ts';
import { SINK } from '../../../../src/assertions/sink.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { MockCluster, mockSystem } from '../../../support/harness/mock-cluster.ts';

async function run(members, { module, ...ofSystem } = {}) {
  const cluster = new MockCluster();
  const ofModule = module && { open: () => ({ invoke() {} }) };
  const definition = { ...mockSystem, role: cluster.role, ...ofModule, ...ofSystem };
  const defined = defineSystem(definition);
  const system = module
    ? { ...defined, nodes: { ...defined.nodes, kind: 'module', module } }
    : defined;
  const workload = defineWorkload(system, {
    name: 'own',
    pauseMs: 50,
    draw: (_, id) => ({ f: Object.keys(members.operations ?? { add: 0 })[0], value: id }),
    operations: { add() {} },
    check() {},
    ...members,
  });
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 1000 };
  const plan = generatePlan({ seed: '1', workload, nemesis: [], world: 'process', ...size });
  return await cluster.run(plan, workload);
}

const sentenceOf = async (...given) => (await run(...given)).result.sentence;
const PASSED = /^\d checks, 0 violations/;

describe('an assertion', () => {
  test('in a check is a violation, also if the check then throws', async () => {
    const broken = /^Assertion broken: always\("it holds"\) is false in the check \(used-or/;
    expect(await sentenceOf({ check: () => always(false, 'it holds') })).toMatch(broken);
    expect(await sentenceOf({ check: () => always(false, 'it holds').length })).toMatch(broken);
  });

  test.each([
    [true, 'pass'],
    [false, 'not-exercised'],
  ])('in a check is a goal (%s)', async (condition, verdict) => {
    const { result } = await run({
      check: () => sometimes(condition, 'seen'),
      mustReach: ['seen'],
    });
    expect(result.verdict).toBe(verdict);
  });

  test('in a check does not count for the trial reads of settleMs', async () => {
    const write = vi.fn();
    process[SINK] = { seen: new Set(), write };
    onTestFinished(() => delete process[SINK]);
    let reads = 0;
    const sentence = await sentenceOf({
      operations: { add() {}, read: () => ++reads },
      final: [{ f: 'read' }],
      settleMs: 10_000,
      check: (operations) => always(operations.at(-1).completion.value > 9, 'it has settled'),
    });
    expect(sentence).toMatch(PASSED);
    expect(write).not.toHaveBeenCalled();
  });

  test.each([
    [(all) => all.forEach(async () => assert.fail('lost')), /^Undecided: .*must not be async/],
    [() => always(Promise.resolve(false), 'm'), /^Undecided: .*its condition is a promise/],
    [(all) => all.map(() => false), /^Undecided: .*must return the results/],
    [() => always(() => false, 'm'), /^Undecided: .*its condition is a function/],
    [() => always('it holds', false), /^Undecided: .*its message comes before its condition/],
  ])('that could never fail is refused: %s', async (check, sentence) => {
    expect(await sentenceOf({ check })).toMatch(sentence);
  });

  test('of node:assert in an operation is a violation, also if `isRefusal` accepts it', async () => {
    const add = (_, { value }) => assert(value % 9 > 0, 'it is odd');
    expect(await sentenceOf({ operations: { add } }, { isRefusal: () => true })).toMatch(
      /^Assertion broken: the assertion "it is odd" failed in add on node 3 .*\(used-or-refused/,
    );
  });

  test('in a model or in draw is a mistake if it is broken', async () => {
    const check = defineModel({ name: 'own', init: 0, step: () => always(false, 'it holds') ?? 0 });
    expect(await sentenceOf({ check })).toMatch(
      /^Undecided: .*"it holds".* let it reject the step/,
    );
    const draw = () => always(false, 'it holds') ?? { f: 'add' };
    await expect(run({ draw })).rejects.toMatchObject({
      why: expect.stringContaining('"it holds"'),
    });
  });
});

describe('an operation that returns nothing', () => {
  const MODULE = { module: './app.mjs' };
  const check = (operations) => {
    for (const { completion } of operations) assert(completion.value !== undefined, 'it is lost');
  };
  const LOST = /^Assertion failed: it is lost/;

  test.each([
    ['get', MODULE, LOST],
    ['get', {}, LOST],
    ['put', MODULE, PASSED],
    ['lookUp', {}, /^Undecided: .*lookUp never returned anything/],
    ['lookUp', MODULE, /^Undecided: .*lookUp never returned anything/],
  ])('is called %s, in the system %j', async (f, system, sentence) => {
    expect(await sentenceOf({ operations: { [f]() {} }, check }, system)).toMatch(sentence);
  });

  test('is a write if `reads` does not list it', async () => {
    expect(await sentenceOf({ operations: { deposit() {} }, reads: [], check }, {})).toMatch(
      PASSED,
    );
  });

  test('is a read if it returns something at other times', async () => {
    const lookUp = (_, { value }) => (value === 5 ? undefined : value);
    expect(await sentenceOf({ operations: { lookUp }, check }, MODULE)).toMatch(LOST);
  });

  test('is a mistake if it is an object with only private fields', async () => {
    class Id {
      #value = 1;
      value = undefined;
      get = () => this.#value;
    }
    const sentence = await sentenceOf({ operations: { lookUp: () => new Id() } }, MODULE);
    expect(sentence).toMatch(/lookUp returns a Id: return its content/);
  });

  test('may have any name if no check depends on its answer', async () => {
    const members = { operations: { deposit() {} }, check: (all) => assert(all[0].invoke.value) };
    expect(await sentenceOf(members, MODULE)).toMatch(PASSED);
  });
});

describe('the text of a refusal', () => {
  async function outcomeOf(error) {
    let calls = 0;
    const refuse = () => Promise.reject(error);
    const { result, recording } = await run(
      {
        operations: {
          add: () => (calls++ % 5 > 0 ? refuse() : 1),
          read: (node) => (node === 1 ? refuse() : 1),
        },
        final: [{ f: 'read' }],
      },
      { isRefusal: ({ isSure }) => isSure === true },
    );
    const history = recording.history.map((entry) => ({ ...entry, error: undefined }));
    return { verdict: result.verdict, goals: result.goals, history };
  }

  test.each(['timeout', 'NotConnected', 'ECONNREFUSED', 'Cancelled', 'ProgramFailed'])(
    '%s decides nothing',
    async (text) => {
      const usual = await outcomeOf(new Refused('busy'));
      expect(usual.verdict).toBe('pass');
      expect(await outcomeOf(new Refused(text))).toEqual(usual);
      expect(await outcomeOf(Object.assign(new Error(text), { isSure: true }))).toEqual(usual);
    },
  );

  test.each(['Cancelled', 'ProgramFailed'])(
    'and the error %s is one like any other',
    async (text) => {
      expect(await outcomeOf(new Error(text))).toEqual(await outcomeOf(new Error('broken')));
    },
  );
});

test.each([
  [{ draw: () => ({ f: 'add', amount: 1 }) }, 'its result has the property `amount`'],
  [{ draw: (_, id) => ({ f: 'add', id }) }, 'its result has the property `id`'],
  [{ final: [{ f: 'add', keys: ['a'] }] }, 'of the workload own has the property `keys`'],
  [{ draw: () => ({ f: 'add', limitMs: 5 }) }, 'Use `pauseMs` and `timeoutMs` of the workload'],
  [{ final: ['read'] }, 'must be an object with the name of an operation'],
  [{ pauseMs: -5 }, 'pauseMs of the workload own must be a number from 0'],
])('the members %j are refused', async (members, text) => {
  expect(await run(members).catch((error) => error.why ?? error.message)).toContain(text);
});

test('a program that is not a function is refused when the system is defined', () => {
  const definition = { name: 'own', ports: {}, program: ['node', 'app.mjs'], open() {} };
  expect(() => defineSystem(definition)).toThrow('program of the system own must be a function');
});

test('an answer of isRefusal that is only truthy gets one warning', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const add = () => Promise.reject(new Error('busy'));
  await run({ operations: { add } }, { isRefusal: ({ message }) => message.match(/busy/) });
  expect(write.mock.calls).toEqual([[expect.stringContaining('not true or false')]]);
});
