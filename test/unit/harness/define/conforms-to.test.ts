import { expect, test } from 'vitest';
import { conformsTo, defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { actionsOn, impossible, model, range, type Spec } from '../../../../src/api/spec.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { type Judgement, judge } from '../../../../src/harness/judge/judge.ts';
import { TimedOutput } from '../../../../src/harness/output/timed-output.ts';
import type { Recording } from '../../../../src/harness/recording/recording.ts';
import { recordOfFaults } from '../../../support/harness/recorded-faults.ts';

type State = { readonly holders: readonly number[] };

const action = actionsOn<State>();
const lock = model({
  name: 'lock',
  about: 'One node holds the lock.',
  scope: { nodes: 2 },
  runs: { everyday: [{}] },
  define({ nodes }) {
    const force = action({
      for: { by: range(nodes + 1).slice(1) },
      next: (s, { by }) => ({ holders: [...s.holders, by] }),
    });
    return {
      init: { holders: [] } as State,
      actions: {
        force,
        take: action({ ...force, when: { 'the lock is free': (s) => s.holders.length === 0 } }),
        free: action({ for: { by: (s) => s.holders }, next: () => ({ holders: [] }) }),
        melt: action({ next: () => impossible('a lock melts') }),
        fail: action({ next: () => JSON.parse('{') }),
      },
      always: { 'one holder': (s) => s.holders.length < 2 },
      sometimes: { 'node 2 holds it': (s) => s.holders.includes(2) },
    } satisfies Spec<State>;
  },
});

const system = defineSystem({
  name: 'locks',
  ports: { client: 7000 },
  program: () => ({ command: ['true'] }),
  open: (node) => node,
});

/** `1 take` is a step of node 1. Another text after the number is printed as it is. The lines are 1 ms apart. */
function judged(
  lines: readonly string[],
  options: object = {},
  change: Partial<Recording> = {},
): Judgement {
  const check = conformsTo(lock, { step: (line) => line.step as undefined, ...options });
  const workload = defineWorkload(system, {
    name: 'idle',
    draw: () => ({ f: 'idle' }),
    operations: { idle() {} },
    check,
  });
  const plan = generatePlan({
    workload,
    seed: '1',
    world: 'process',
    nemesis: [],
    nodes: 2,
    concurrency: 1,
    timeLimitMs: 1000,
  });
  const output = new TimedOutput();
  const wholeOutput = output.keepWhole();
  for (const [index, line] of lines.entries()) {
    const [by, text] = [Number(line[0]), line.slice(2)];
    output.add(
      by,
      index * 1e6,
      /^\w+$/.test(text) ? JSON.stringify({ step: [text, { by }] }) : text,
    );
  }
  const recording: Recording = {
    isSimulated: true,
    ...{ history: [], faults: [], unavailable: [], exits: [], problems: [], maxLagMs: 0 },
    ...{ events: new Map(), files: new Map(), logs: new Map(), durationNs: 1e9, wholeOutput },
    workloadNs: [1, 1e9],
    ...change,
  };
  return judge({ ...plan, clients: [] }, workload, recording, () => 0);
}

const checked = (...given: Parameters<typeof judged>) => judged(...given).checks[0];
const turns = (node: number, count: number): string[] =>
  range(count).flatMap(() => [`${node} take`, `${node} free`]);

test('a pass counts the unused lines, the actions and the goals', () => {
  const { checks, goals } = judged(
    ['2 take', '1 take', '1 hello, world', '1 {}', '1 free', '2 {"ste'],
    { maxDelayMs: Infinity },
  );
  expect(checks[0]).toMatchObject({
    verdict: 'pass',
    summary: 'The model lock allows the 3 steps of the nodes; never taken: force, melt, fail',
    findings: { 'steps take': 2, 'steps force': 0 },
    excused: {
      'the line is not a JSON object': 1,
      'the line is incomplete JSON': 1,
      'step() returned no step for the line': 1,
    },
  });
  expect(goals).toContainEqual({ name: 'lock: node 2 holds it', isOwed: false, count: 1 });
});

const messageOf = (checks) => checks.flatMap(({ anomalies }) => anomalies)[0].message;

test.for([
  [
    'take',
    'take(by=2), but the guard "the lock is free" is false (line 2 of its output: {"step":["take",{"by":2}]})',
  ],
  ['force', 'force(by=2), but it breaks the invariant "one holder"'],
  ['free', 'free(by=2), but the state of the model offers no such value of "by", only [1]'],
  ['{"step":["melt"]}', 'melt(), but the model calls it impossible that "a lock melts"'],
  [
    '{"step":["take"]}',
    'take(), but the guard "the lock is free" is false for the nearest choice, take(by=1)',
  ],
])('the refusal of %s is in the words of the model', ([line, words]) => {
  const { verdict, sentence, checks } = judged(['1 take', '2 I am ready.', `2 ${line}`]);
  expect(sentence).toContain('Differs from the model lock: server 2 took the step ');
  expect(messageOf(checks)).toContain(`server 2 took the step ${words}`);
  expect(verdict).toBe('violation');
});

test.for([
  ['take', 'holders is [1], since the step take(by=1) of server 1 (line 1 of its output: '],
  ['force', 'holders is [1, 2], after this step'],
])('the refusal of %s names the value that it read, and its origin', ([line, words]) => {
  expect(messageOf(judged(['1 take', `2 ${line}`]).checks)).toContain(`. It read that ${words}`);
});

test('a run is not exercised if it never takes an action that is not optional', () => {
  const { reasons } = judged(['1 take'], { optional: ['force', 'melt', 'fail'] });
  expect(reasons.filter((reason) => reason.startsWith('never reached'))).toEqual([
    expect.stringMatching(/a step free of the model lock.*`optional`/),
  ]);
});

test('a line may stand for several steps, whose absent parameters are searched', () => {
  expect(checked(['1 {"step":[["take"],["free",{"by":2}]]}'])).toMatchObject({
    verdict: 'pass',
    looked: 2,
  });
});

test('times order the steps, as far as the harness can know them', () => {
  const lines = ['1 take', '2 take', '1 free', '2 free'];
  const verdicts = [{}, { maxDelayMs: 1 }, { maxDelayMs: Infinity }].map(
    (options) => checked(lines, options)?.verdict,
  );
  expect(verdicts).toEqual(['violation', 'pass', 'pass']);
  const longHold = ['1 take', '2 take', ...range(100).map(() => '1 text only'), '1 free', '2 free'];
  const onRealNodes = (stalls) =>
    checked(longHold, {}, { isSimulated: false, maxLagMs: 30, stalls })?.verdict;
  const stallAt = (ms) => [{ from: ms * 1e6, until: (ms + 40) * 1e6, lagMs: 30 }];
  // A stall of the harness excuses only the lines that it has delayed.
  expect([[], stallAt(70), stallAt(500)].map(onRealNodes)).toEqual([
    'violation',
    'pass',
    'violation',
  ]);
});

test('a step that a later line reports may have happened earlier', () => {
  const late = `1 ${JSON.stringify({
    step: [
      ['free', { by: 1 }],
      ['take', { by: 1 }],
    ],
  })}`;
  expect(checked(['1 take', '2 take', '2 free', late])?.verdict).toBe('pass');
});

test('no line is dropped or shortened, although the output of the report is bounded', () => {
  const long = `1 ${JSON.stringify({ step: range(200).flatMap(() => [['take'], ['free']]) })}`;
  expect(checked([...turns(1, 2100), long])).toMatchObject({ verdict: 'pass', looked: 4600 });
  const flood = `1 ${'.'.repeat(16_000_000)}`;
  expect(judged(['1 take', flood, flood, flood, flood]).sentence).toMatch(
    /^Undecided: .*1 line more than a run keeps/,
  );
});

test('a torn line leaves a later refusal undecided, but not an earlier one', () => {
  const torn = '1 {"step":["fr';
  expect(judged(['1 take', torn, '1 take']).sentence).toMatch(
    /^Undecided: .*incomplete line of server 1 \(line 2/,
  );
  expect(judged(['1 take', '1 take', torn]).verdict).toBe('violation');
});

test('a whole line of wrong JSON is refused, because it may be a step', () => {
  expect(judged(['1 take', '1 {"step":NaN}']).sentence).toMatch(
    /^The run proves nothing: .*server 1 printed invalid JSON \(line 2/,
  );
  expect(checked(['1 take', '1 {"step":{},"text":"}'])?.verdict).toBe('pass');
});

test('beyond the budget the verdict is unknown, and names the suspect', () => {
  const lines = [...turns(1, 20), ...turns(2, 20), '2 free'];
  expect(judged(lines, { budget: 10, maxDelayMs: Infinity }).sentence).toMatch(
    /^Undecided: .*80 of 81 steps. Then server 2 took the step free.*`budget`/,
  );
  expect(judged(lines).verdict).toBe('violation');
});

test('a run without a step does not pass', () => {
  expect(checked(['1 INFO {"other":["take"]}'])).toMatchObject({
    verdict: 'not-exercised',
    summary: expect.stringContaining('1 × the line is not a JSON object'),
  });
  expect(checked([], {}, { wholeOutput: undefined })).toMatchObject({
    verdict: 'not-exercised',
    summary: expect.stringContaining('replay it'),
  });
});

test.for<[RegExp, object]>([
  [/step\(\) failed for server 1 \(line 1 .*JSON/, { step: () => JSON.parse('{') }],
  [/it returned "take"/, { step: () => 'take' }],
  [/no action "toString". It has: force, take/, { step: () => ['toString'] }],
  [/no parameter "node". It has: by/, { step: () => ['take', { node: 1 }] }],
  [/"by" of take is undefined/, { step: () => ['take', { by: undefined }] }],
  [/"by" of take is "1", but the model has only 1, 2/, { step: () => ['take', { by: '1' }] }],
  [/the model threw at the step fail\(\) of server 1 \(line 1/, { step: () => ['fail'] }],
  [/scope of lock has the unknown name `servers`/, { scope: () => ({ servers: 3 }) }],
  [/`eager` has the unknown name `give`/, { eager: ['give'] }],
])('a mistake of the test is a harness error: %s', ([message, options]) => {
  expect(judged(['1 take'], options)).toMatchObject({
    verdict: 'harness-error',
    sentence: expect.stringMatching(message),
  });
});

test('wrong arguments are refused at once', () => {
  const step = (): undefined => undefined;
  expect(() => conformsTo({} as typeof lock, { step })).toThrow('is not a model');
  expect(() => conformsTo(lock, {} as never)).toThrow('has no `step`');
  expect(() => conformsTo(lock, { step, maxDelay: 1 } as never)).toThrow('"maxDelay"');
  // @ts-expect-error The model has no such action.
  expect(() => conformsTo(lock, { step: () => ['give'], budget: -1 })).toThrow('`budget`');
  // @ts-expect-error The parameter is a number.
  expect(() => conformsTo(lock, { step: () => ['take', { by: 'a' }], budget: 0.5 })).toThrow('0.5');
});

test('a misspelt member of the model is refused, because it would check nothing', () => {
  const misspelt = { ...lock, define: (scope) => ({ ...lock.define(scope), allways: {} }) };
  expect(() => conformsTo(misspelt, { step() {} })).toThrow('Did you mean `always`?');
});

test.each([
  ['a wrong one', ['1 take', '1 saving... {"step":["take"]}']],
  ['a right one', ['1 take', '1 saving {"a": 1}... {"step":["free"]} done', '1 take']],
  ['behind a torn line', ['1 take', '1 {"ste{"step":["take"]}']],
])('a step behind other text leaves the run undecided: %s', (_, lines) => {
  expect(checked(lines)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('a step behind other text of server 1 (line 2 '),
  });
});

test('a real node that is ended in a flood of output may have lost its last steps', () => {
  const flood = Array(100).fill(`1 ${'- '.repeat(500)}`);
  const verdictOf = (lines, change) =>
    checked(lines, {}, { isSimulated: false, ...change }).verdict;
  const late = { history: [{ index: 0, process: 'nemesis', type: 'info', f: 'phase', time: 5e9 }] };
  const kill = {
    at: [1e8, 1e8, 1e8, 2e9, 2e9, 2e9],
    nodes: [1],
    injections: [{ action: 'kill', node: 1 }],
  };
  const { history, faults } = recordOfFaults([kill], 5e9);
  expect(verdictOf(['1 take', ...flood], {})).toBe('unknown');
  expect(verdictOf(['1 take', ...flood], late)).toBe('pass');
  expect(verdictOf(['1 take', ...flood], { history, faults })).toBe('unknown');
  expect(verdictOf(['1 take', '1 take', ...flood], {})).toBe('violation');
});
