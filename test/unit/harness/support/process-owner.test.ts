import { spawn } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { ownerOf, ownerState } from '../../../../src/harness/support/process-owner.ts';
import { processState } from '../../../../src/harness/world/real/process-state.ts';

describe('owners of containers', () => {
  test('this process lives', () => {
    expect(ownerState(ownerOf(process.pid))).toBe('alive');
  });

  test('an owner that has ended is dead before its parent collects it', () => {
    const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 10_000)']);
    const pid = child.pid as number;
    const owner = ownerOf(pid);
    child.kill('SIGKILL');
    // Node.js collects a child in a later turn of the event loop, so it stays a zombie here.
    const giveUpMs = performance.now() + 10_000;
    while (processState(pid) !== 'dead' && performance.now() < giveUpMs);
    expect(ownerState(owner)).toBe('dead');
  });

  test('a reused pid is dead, and nothing is known of another boot or pid namespace', () => {
    const [place, pid, ticks] = ownerOf(process.pid).split('/');
    expect(ownerState(`${place}/${pid}/${Number(ticks) + 1}`)).toBe('dead');
    expect(ownerState(`another-${place}/${pid}/${Number(ticks) + 1}`)).toBe('unknown');
    expect(ownerState('')).toBe('unknown');
  });
});
