import { expect, test } from 'vitest';
import {
  all,
  forever,
  perform,
  race,
  Signal,
  sleep,
  start,
  until,
} from '../../../src/base/task.ts';
import { EventQueue } from '../../../src/harness/world/simulation/event-queue.ts';

function scene() {
  const queue = new EventQueue();
  const log = [];
  const timers = { schedule: (ms, action) => queue.after(ms, action) };
  const note = (text) => log.push(`${queue.nowUs} ${text}`);
  return {
    log,
    note,
    timers,
    begin: (task) =>
      start(task, ({ state, value, error }) => note(`${state} ${value ?? error?.message ?? ''}`)),
    drain() {
      for (let next = queue.take(Infinity); next; next = queue.take(Infinity)) next();
      return queue.nowUs;
    },
    *after(ms, value) {
      try {
        yield* sleep(timers, ms);
        if (value instanceof Error) throw value;
        return value;
      } finally {
        note(`left ${value}`);
      }
    },
  };
}

test('a task resumes inside the callback that it waits for, and only once', () => {
  const { log, note, begin } = scene();
  const wait = (resume) => {
    resume('a');
    note('after the callback');
    resume('b');
  };
  begin(until(wait));
  expect(log).toEqual(['0 returned a', '0 after the callback']);
});

test.each([
  ['thrown by the wait', () => until(() => undefined.name), /failed .*undefined/],
  [
    'passed to the callback',
    () => until((_, fail) => fail(new Error('no disk'))),
    /failed no disk/,
  ],
])('an error that is %s ends the task', (_, task, ending) => {
  const { log, begin } = scene();
  begin(task());
  expect(log).toEqual([expect.stringMatching(ending)]);
});

test('cancelling stops the timer, and runs a finally block that waits', () => {
  const { log, note, timers, begin, drain } = scene();
  function* fault() {
    try {
      yield* sleep(timers, 100);
      note('held');
    } finally {
      yield* sleep(timers, 5);
      note('healed');
    }
  }
  const running = begin(fault());
  running.cancel();
  running.cancel();
  expect(drain()).toBe(5);
  expect(log).toEqual(['5 healed', '5 cancelled ']);
});

test('a task that cancels itself ends at its next wait', () => {
  const { log, note, timers, begin, drain } = scene();
  function* task() {
    yield* sleep(timers, 1);
    running.cancel();
    note('still here');
    yield* sleep(timers, 1);
    note('too far');
  }
  const running = begin(task());
  drain();
  expect(log).toEqual(['1 still here', '1 cancelled ']);
});

test('all returns the results in the order of the tasks', () => {
  const { log, begin, drain, after } = scene();
  begin(all([after(2, 'a'), after(1, 'b')]));
  begin(all([]));
  drain();
  expect(log).toEqual(['0 returned ', '1 left b', '2 left a', '2 returned a,b']);
});

test('an error in all cancels the other tasks', () => {
  const { log, begin, drain, after } = scene();
  begin(all([after(9, 'a'), after(1, new Error('b'))]));
  drain();
  expect(log).toEqual(['1 left Error: b', '1 left a', '1 failed b']);
});

test('race cancels the losers before it returns, and begins none after a winner', () => {
  const { log, begin, drain, after } = scene();
  begin(race(after(9, 'a'), after(1, 'b'), forever()));
  drain();
  const signal = new Signal();
  signal.fire();
  begin(race(signal.wait(), after(1, 'c')));
  expect(log).toEqual(['1 left b', '1 left a', '1 returned b', '1 returned ']);
});

test('a task can end the race in which it runs', () => {
  const { log, timers, begin, drain } = scene();
  const signal = new Signal();
  function* firing() {
    signal.fire();
    yield* sleep(timers, 7);
    return 'too late';
  }
  begin(race(signal.wait(), firing()));
  expect(drain()).toBe(0);
  expect(log).toEqual(['0 returned ']);
});

test('the error of a loser is not lost', () => {
  const { log, begin, drain, after } = scene();
  function* loser() {
    try {
      yield* forever();
    } finally {
      yield* until((_, fail) => fail(new Error('no heal')));
    }
  }
  begin(race(loser(), after(1, 'a')));
  drain();
  expect(log.at(-1)).toBe('1 failed no heal');
});

test('a cancelled task waits for the cleanup of its subtasks, and ends with their error', () => {
  const { log, note, begin, drain, timers } = scene();
  function* child(ms, error) {
    try {
      yield* forever();
    } finally {
      yield* sleep(timers, ms);
      note('child');
      if (error !== undefined) yield* until((_, fail) => fail(error));
    }
  }
  function* parent(error) {
    try {
      yield* all([child(3), child(5, error)]);
    } finally {
      note('parent');
    }
  }
  begin(parent()).cancel();
  drain();
  expect(log.splice(0)).toEqual(['3 child', '5 child', '5 parent', '5 cancelled ']);
  begin(parent(new Error('no heal'))).cancel();
  drain();
  expect(log.slice(-2)).toEqual(['10 parent', '10 failed no heal']);
});

test('perform throws the error into the callback that resumed the task', () => {
  const { drain, after } = scene();
  perform(after(1, new Error('bug')), () => {});
  expect(drain).toThrow('bug');
});
