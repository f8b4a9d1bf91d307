import { expect, test } from 'vitest';
import { DriveError, type DriveOptions, drive } from '../../../src/api/harness.ts';
import { actionsOn, model, type Spec } from '../../../src/api/spec.ts';

interface State {
  readonly sum: number;
}
const action = actionsOn<State>();
const add = action({ for: { by: [1, 2] }, next: (s, { by }) => ({ ...s, sum: s.sum + by }) });
const reset = action({
  when: { 'it has counted': (s) => s.sum > 0 },
  next: (s) => ({ ...s, sum: 0 }),
});
const never = { when: { never: () => false }, next: (s: State) => s };
const counter = (more: object = {}) =>
  model({
    name: 'counter',
    about: 'It counts.',
    scope: {},
    runs: { everyday: [{}] },
    define: () => ({ init: { sum: 0 }, actions: { add, reset }, ...more }) satisfies Spec<State>,
  });

function system(onReset: () => number | Promise<number> = () => 0) {
  let sum = 0;
  return {
    steps: {
      add({ by }: { by: number }) {
        sum += by;
      },
      async reset() {
        sum = await onReset();
      },
    },
    observe: () => ({ sum }),
  };
}

async function failureOf(driven: Promise<unknown>): Promise<DriveError> {
  const error = await driven.catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(DriveError);
  return error as DriveError;
}

const real = { world: 'real', runs: 5 } as const;
const worlds = ['simulation', 'real'] as const;

test.for(worlds)('%s: a pass counts its steps', async (world) => {
  const result = await drive(counter(), { world, runs: 5, maxSteps: 8 }, () => system());
  expect(result).toMatchObject({ behaviours: 5, steps: 40 });
  expect(Object.values(result.actions).reduce((a, b) => a + b)).toBe(40);
});

test.for(worlds)('%s: a difference is shrunk, and its seed repeats it', async (world) => {
  let starts = 0;
  const error = await failureOf(
    drive(counter(), { world }, () => (++starts > 3 ? system(() => 7) : system())),
  );
  expect(error.message).toContain(
    'At step 2, reset(): the system differs from the model.\n  sum: the model has 0, the system has 7',
  );
  expect(error.message).toContain(`{ seed: '${error.seed}' }`);
  expect(error.seed).not.toBe('1');
  const again = await failureOf(
    drive(counter(), { world, seed: error.seed, runs: 1 }, () => system(() => 7)),
  );
  expect(again.message).toBe(error.message);
});

test.for(worlds)('%s: a step that hangs or throws fails', async (world) => {
  const hung = drive(counter(), { world, stepLimitMs: 5 }, () =>
    system(() => new Promise(() => {})),
  );
  expect(await failureOf(hung)).toMatchObject({
    code: 'hangs',
    steps: [{ action: 'add' }, { action: 'reset' }],
  });
  const cause = new Error('refused');
  const thrown = drive(counter(), { world }, () => system(() => Promise.reject(cause)));
  expect(await failureOf(thrown)).toMatchObject({ code: 'throws', cause, steps: { length: 2 } });
});

test('shrinking keeps the kind of failure, and reports the end of its budget', async () => {
  const twoBugs = () => {
    const own = system((): number => {
      if (own.observe().sum < 3) throw new Error('another bug');
      return 7;
    });
    return own;
  };
  const rare = counter({ actions: { add: { ...add, weight: 8 }, reset } });
  const shrunk = await failureOf(drive(rare, real, twoBugs));
  expect(shrunk.code).toBe('differs');
  const whole = await failureOf(drive(rare, { ...real, shrinkRuns: 0 }, twoBugs));
  expect(whole.steps.length).toBeGreaterThan(shrunk.steps.length);
  expect(whole.message).toContain('raise shrinkRuns');
});

test('a real system is stopped, also if its start and one of the stops fail', async () => {
  const stopped: number[] = [];
  const driven = drive(counter(), real, (run) => {
    run.onEnd(() => stopped.push(1));
    run.onEnd(() => Promise.reject(new Error('busy')));
    run.onEnd(() => stopped.push(3));
    throw new Error('no port');
  });
  await expect(driven).rejects.toThrow(/At the start: .*no port\nThen .*busy/);
  expect(stopped).toEqual([3, 1]);
});

test('a crash of a program and a refusal of the simulator have codes of their own', async () => {
  const crash = drive(counter(), {}, (sim) =>
    system(async () => {
      // Without arguments this program throws.
      sim.spawn('examples/election/node.mjs');
      await sim.sleep(100);
      return 0;
    }),
  );
  expect(await failureOf(crash)).toMatchObject({ code: 'crashes', steps: { length: 2 } });
  const refusal = drive(counter(), {}, () => ({
    ...system(),
    observe: () => new MessageChannel(),
  }));
  expect((await failureOf(refusal)).code).toBe('not-simulated');
});

test('settleMs waits for a state that comes late', async () => {
  const late = () => {
    const { steps, observe } = system();
    return { observe, steps: { ...steps, reset: () => setTimeout(() => void steps.reset(), 50) } };
  };
  expect((await failureOf(drive(counter(), { settleMs: 20 }, late))).code).toBe('differs');
  expect((await drive(counter(), { runs: 5, settleMs: 60 }, late)).steps).toBe(150);
});

test('ghosts and refuted properties do not fail', async () => {
  const more = {
    init: { sum: 0, past: 1 },
    ghosts: ['past'],
    always: { small: (s: State) => s.sum < 2 },
    refuted: ['small'],
  };
  expect((await drive(counter(more), real, () => system())).steps).toBe(150);
});

const viewed = (view: unknown, seen: unknown) =>
  drive(counter(), { ...real, view: () => view }, () => ({ ...system(), observe: () => seen }));

test('sets, maps and bigints are compared by their content', async () => {
  expect((await viewed({ a: [1, 2] }, new Map([['a', new Set([2n, 1n])]]))).steps).toBe(150);
});

test.for<[unknown, unknown, string]>([
  [{ a: [1] }, { a: ['1'] }, 'a[0]: the model has 1, the system has "1"'],
  [{ a: {} }, {}, 'a: the model has {}, the system has no such field'],
  [{}, { a: 1 }, 'a: the model has no such field'],
  [2n ** 60n, 2n ** 60n + 1n, 'the system has 1152921504606846977'],
  [{ a: {} }, { a: Promise.resolve() }, 'result.a is of the type Promise'],
  [{ a: undefined }, { a: undefined }, 'view().a is undefined'],
  [undefined, undefined, 'view() is undefined'],
])('states that look alike differ: %#', async ([view, seen, text]) => {
  await expect(viewed(view, seen)).rejects.toThrow(text);
});

test.for<[string, string, object]>([
  ['itself violates "small"', 'model-violated', { always: { small: (s: State) => s.sum < 3 } }],
  ['nothing was tested', 'not-exercised', { actions: { add: never, reset } }],
  ['took the action reset', 'not-exercised', { actions: { add, reset: never } }],
  ['reached "huge"', 'not-exercised', { sometimes: { huge: () => false } }],
])('no pass: %s', async ([text, code, more]) => {
  expect(await failureOf(drive(counter(more), real, () => system()))).toMatchObject({
    code,
    message: expect.stringContaining(text),
  });
});

test('an optional action is counted as never taken', async () => {
  const result = await drive(
    counter({ actions: { add, reset: never } }),
    { ...real, optional: ['reset'] },
    () => system(),
  );
  expect(result.actions).toEqual({ add: 150, reset: 0 });
});

test.for<[string, object, object?, object?]>([
  ['no option steps', { steps: 3 }],
  ['maxSteps must be a whole number from 1', { maxSteps: 0 }],
  ['unknown name `size`', { scope: { size: 1 } }],
  ['unknown name `full`', { from: 'full' }],
  ['Did you mean `add`?', { optional: ['ad'] }],
  ['no function for reset', {}, { steps: { add() {} } }],
  ['Did you mean `reset`?', {}, { steps: { add() {}, rest() {} } }],
  ['must return { steps, observe }', {}, { observe: undefined }],
  ['add must return the next state', {}, {}, { actions: { add: { next() {} }, reset } }],
  [
    'add changes its state in place',
    {},
    {},
    { actions: { add: { next: (s: State) => Object.assign(s, { sum: 1 }) }, reset } },
  ],
  ['Did you mean `always`?', {}, {}, { allways: {} }],
  [
    '`when` of the action add must hold',
    {},
    {},
    { actions: { add: { ...add, when: () => true } } },
  ],
])('a wrong call: %s', async ([text, options, members, more]) => {
  const driven = drive(counter(more), options as DriveOptions, () => ({ ...system(), ...members }));
  await expect(driven).rejects.toMatchObject({
    name: 'TypeError',
    message: expect.stringContaining(text),
  });
});

test('a trace ends at its failing step, and must use every function', async () => {
  const steps = [1, 2, 9, 10].map((sum) => ({
    before: {},
    action: 'add',
    params: { by: 1 },
    after: { sum },
  }));
  const trace = { file: 'a.itf.json', start: { sum: 0 }, steps };
  await expect(drive([trace], {}, () => system())).rejects.toThrow(
    /At step 3, add\(by=1\).*readItf\("a.itf.json"\)/s,
  );
  await expect(drive([{ ...trace, steps: steps.slice(0, 2) }], {}, () => system())).rejects.toThrow(
    'took the action reset',
  );
  await expect(drive([trace], { runs: 2 }, () => system())).rejects.toThrow('`runs` needs a model');
  await expect(drive([], {}, () => system())).rejects.toThrow('nothing was tested');
});
