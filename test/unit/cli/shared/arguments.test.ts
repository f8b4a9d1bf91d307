import { describe, expect, it } from 'vitest';
import { nearest } from '../../../../src/base/nearest.ts';
import {
  parseCount,
  parseDuration,
  parseNames,
  parsePercent,
  parseShard,
} from '../../../../src/cli/shared/arguments.ts';
import {
  againCommands,
  parseRunOptions,
  resolveNemesis,
} from '../../../../src/cli/shared/run-options.ts';
import { parseSeed, randomSeed } from '../../../../src/cli/shared/seed-argument.ts';
import { usualFaults } from '../../../../src/harness/generate/phase-table.ts';
import { describeError, UsageError } from '../../../../src/jobs/summary/errors.ts';

function codeOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof UsageError) return error.code;
    throw error;
  }
  return 'nothing thrown';
}

describe('values of options', () => {
  it('reads durations', () => {
    const texts = ['500ms', '30s', '2m', '1.5h', ' 1s '];
    expect(texts.map((text) => parseDuration(text, '--budget'))).toEqual([
      500, 30_000, 120_000, 5_400_000, 1_000,
    ]);
    for (const text of ['30', 's', '-1s', '0s', '1 d', '1e3s', '']) {
      expect(codeOf(() => parseDuration(text, '--budget'))).toBe('bad-duration');
    }
  });

  it('reads shares', () => {
    expect(['0', '2%', '0.5', '100'].map((text) => parsePercent(text, '--twice'))).toEqual([
      0, 20, 5, 1000,
    ]);
    for (const text of ['101', '-1', '0.25', '%', '']) {
      expect(codeOf(() => parsePercent(text, '--twice'))).toBe('bad-percent');
    }
  });

  it('reads shards, also the part that Kubernetes chose', () => {
    expect(parseShard('1/8', {})).toEqual({ index: 0, count: 8 });
    expect(parseShard('8/8', {})).toEqual({ index: 7, count: 8 });
    expect(parseShard('index/8', { JOB_COMPLETION_INDEX: '0' })).toEqual({ index: 0, count: 8 });
    for (const text of ['0/8', '9/8', '8', '/8', '1/0', 'x/8', 'index/8']) {
      expect(codeOf(() => parseShard(text, {}))).toBe('bad-shard');
    }
    expect(codeOf(() => parseShard('index/8', { JOB_COMPLETION_INDEX: '8' }))).toBe('bad-shard');
  });

  it('reads counts within bounds', () => {
    expect(parseCount('9', '--nodes', 1, 9)).toBe(9);
    for (const text of ['0', '10', '1.5', 'x', '', '-1']) {
      expect(codeOf(() => parseCount(text, '--nodes', 1, 9))).toBe('bad-number');
    }
  });

  it('keeps a seed as its text', () => {
    expect(['5EED', '0x5eed', '5eed-0a'].map(parseSeed)).toEqual(['5eed', '5eed', '5eed-0a']);
    expect(parseSeed(randomSeed())).toHaveLength(16);
    for (const text of ['', 'seed', '0123456789abcdef0', '5eed-']) {
      expect(codeOf(() => parseSeed(text))).toBe('bad-seed');
    }
  });

  it('sends the seed of a failed run to replay', () => {
    const next = expect.stringContaining('replay -- 5eed-00ad@3fa2c1');
    expect(() => parseSeed('5eed-00ad@3fa2c1')).toThrow(expect.objectContaining({ next }));
  });

  it('draws a new seed for the word random', () => {
    expect(parseSeed('random')).toMatch(/^[0-9a-f]{16}$/);
    expect(parseSeed('random')).not.toBe(parseSeed('random'));
  });

  it('suggests the nearest name', () => {
    expect(parseNames('lock,register,lock', '--workload', ['register', 'lock'])).toEqual([
      'lock',
      'register',
    ]);
    expect(codeOf(() => parseNames('', '--workload', ['lock']))).toBe('unknown-name');
    expect(nearest('regster', ['register', 'lock'])).toBe('register');
    expect(nearest('zzzzzz', ['register', 'lock'])).toBeUndefined();
  });
});

describe('run options', () => {
  it('is the default job without a word about what to run', () => {
    expect(parseRunOptions({ seed: '5eed', budget: '10s' }).world).toBeUndefined();
    expect(parseRunOptions({ workload: 'lock' }).world).toBe('simulation');
    expect(parseRunOptions({ world: 'process' }).world).toBe('process');
  });

  it('opens families, and keeps the names of the user', () => {
    expect(resolveNemesis('pause,clock')).toMatchObject({
      names: ['pause', 'clock-bump', 'clock-strobe', 'clock-rate'],
      named: ['pause', 'clock'],
    });
    expect(parseRunOptions({ nemesis: 'crash' })).toMatchObject({
      nemesis: ['kill', 'kill-all'],
      namedFaults: ['crash'],
    });
    expect(codeOf(() => resolveNemesis('kil'))).toBe('unknown-name');
    expect(codeOf(() => resolveNemesis(''))).toBe('unknown-name');
  });

  it('splits only jobs whose parts fit together', () => {
    const shard = '1/2';
    expect(parseRunOptions({ shard, seed: 'a', runs: '9' }).shard).toEqual({ index: 0, count: 2 });
    expect(parseRunOptions({ shard, seed: 'a' }).world).toBe('simulation');
    const refused = [
      { runs: '9' },
      { seed: 'random', runs: '9' },
      { seed: 'a', budget: '1m' },
      { seed: 'a', workload: 'lock' },
      { seed: 'a', world: 'process' },
    ];
    for (const options of refused) {
      expect(codeOf(() => parseRunOptions({ shard, ...options }))).toBe('bad-shard');
    }
    const empty = { shard: '3/8', seed: 'a', runs: '2' };
    expect(codeOf(() => parseRunOptions(empty))).toBe('bad-shard');
  });

  it('has rare settings only in simulation, and changes the members with them', () => {
    const { world, nemesis } = parseRunOptions({ settings: 'rare' });
    expect(world).toBe('simulation');
    expect(nemesis).toEqual([...usualFaults, 'members']);
    expect(parseRunOptions({ settings: 'rare', nemesis: 'kill' }).nemesis).toEqual(['kill']);
    const real = { settings: 'rare', world: 'process' };
    expect(codeOf(() => parseRunOptions(real))).toBe('settings-not-here');
  });

  it('refuses a named fault that makes no sense with so few servers', () => {
    expect(codeOf(() => parseRunOptions({ nemesis: 'partition-halves', nodes: '1' }))).toBe(
      'too-few-nodes',
    );
    expect(parseRunOptions({ nemesis: 'partition', nodes: '2' }).nodes).toBe(2);
    for (const [nemesis, nodes] of [
      ['partition,kill', '1'],
      ['members', '4'],
    ])
      expect(codeOf(() => parseRunOptions({ nemesis, nodes }))).toBe('too-few-nodes');
    expect(codeOf(() => parseRunOptions({ world: 'moon' }))).toBe('unknown-name');
  });

  it('names the command that runs the same again, with every option', () => {
    const options = { nemesis: 'kill', nodes: '5', zoo: 'half-is-enough', timeLimit: '5s' };
    const given = '--nemesis kill --nodes 5';
    const rest = '--time-limit 5s --zoo half-is-enough';
    expect(againCommands({ ...options, seed: 'a', budget: '20s' }, '5eed')).toEqual([
      `npm run jepsen -- ${given} --seed 5eed --budget 20s ${rest}`,
      `npm run jepsen -- ${given} --budget 10m ${rest}`,
    ]);
    expect(againCommands({}, '5eed')[0]).toBe('npm run jepsen -- --seed 5eed');
  });
});

describe('errors', () => {
  it('say what happened, why, and what to do next', () => {
    const error = new UsageError({ code: 'some-code', what: 'What.', why: 'Why.', next: 'Next.' });
    expect(describeError(error)).toBe('umpire: What. [some-code]\n  why:  Why.\n  next: Next.');
    expect(error.exitCode).toBe(64);
  });
});
