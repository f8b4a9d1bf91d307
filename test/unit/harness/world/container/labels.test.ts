import { spawn } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { isOwnerAlive, ownerOf } from '../../../../../src/harness/world/container/labels.ts';
import { processState } from '../../../../../src/harness/world/real/process-state.ts';

describe('owners of containers', () => {
  test('this process lives', () => {
    expect(isOwnerAlive(ownerOf(process.pid))).toBe(true);
  });

  test('an owner that has ended is dead before its parent collects it', () => {
    const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 10_000)']);
    const pid = child.pid as number;
    const owner = ownerOf(pid);
    child.kill('SIGKILL');
    // Node.js collects a child in a later turn of the event loop, so it stays a zombie here.
    const giveUpMs = performance.now() + 10_000;
    while (processState(pid) !== 'dead' && performance.now() < giveUpMs);
    expect(isOwnerAlive(owner)).toBe(false);
  });

  test('another boot, a reused pid and nonsense are dead', () => {
    const [boot, pid, ticks] = ownerOf(process.pid).split('/');
    expect(isOwnerAlive(`an-earlier-${boot}/${pid}/${ticks}`)).toBe(false);
    expect(isOwnerAlive(`${boot}/${pid}/${Number(ticks) + 1}`)).toBe(false);
    expect(isOwnerAlive('')).toBe(false);
  });
});
