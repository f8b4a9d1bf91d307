import { type ChildProcess, spawn } from 'node:child_process';
import { afterEach, expect, test } from 'vitest';
import {
  bringTo,
  processState,
  processTree,
  psRows,
} from '../../src/harness/world/real/process-state.ts';

let child: ChildProcess | undefined;
afterEach(() => child?.kill('SIGKILL'));

const psLetters = (pid) =>
  psRows()
    .filter((row) => row.pid === pid)
    .map(({ letter }) => letter);

test('a stopped process is seen as paused, and its end as dead', async () => {
  child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1)'], { stdio: 'ignore' });
  const pid = child.pid as number;
  const ended = new Promise((end) => child?.once('exit', end));
  expect(processState(pid)).toBe('running');
  expect(await bringTo('paused', () => [pid])).toBe(true);
  expect(processState(pid)).toBe('paused');
  expect(psLetters(pid)).toEqual(['T']);
  expect(await bringTo('running', () => [pid])).toBe(true);
  expect(processState(pid)).toBe('running');
  expect(psLetters(pid)).not.toEqual(['T']);
  expect(await bringTo('dead', () => [pid])).toBe(true);
  await ended;
  expect(processState(pid)).toBe('dead');
  expect(psLetters(pid)).toEqual([]);
  expect(await bringTo('paused', () => [pid])).toBe(false);
});

test('a signal reaches a process and its descendants', async () => {
  child = spawn('sh', ['-c', 'sleep 100 & setsid sleep 100 & wait'], {
    stdio: 'ignore',
    detached: true,
  });
  const pid = child.pid as number;
  const members = () => processTree(pid);
  while (members().length < 3) await new Promise((wake) => setTimeout(wake, 10));
  const all = members();
  expect(
    psRows()
      .filter(({ parent }) => parent === pid)
      .map((row) => row.pid)
      .toSorted(),
  ).toEqual(all.slice(1).toSorted());
  expect(await bringTo('paused', members)).toBe(true);
  expect(all.map((each) => processState(each))).toEqual(['paused', 'paused', 'paused']);
  expect(await bringTo('dead', members)).toBe(true);
  expect(processState(...all)).toBe('dead');
});

test('processes that start others all the time can be paused', async () => {
  child = spawn('sh', ['-c', 'while :; do /bin/true; done'], { stdio: 'ignore', detached: true });
  const pid = child.pid as number;
  for (let turn = 0; turn < 50; turn++) {
    expect(await bringTo('paused', () => processTree(pid), pid)).toBe(true);
    expect(await bringTo('running', () => processTree(pid), pid)).toBe(true);
  }
});
