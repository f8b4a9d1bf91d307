import { expect, test } from 'vitest';
import { parseRunOptions } from '../../../src/cli/shared/run-options.ts';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { faultKindsOf } from '../../../src/harness/nemesis/faults.ts';
import { signatureOf } from '../../../src/harness/shrink/shrink.ts';
import { timed } from '../../support/harness/fault-timing.ts';
import { shrinkSlowly } from '../../support/harness/shrink-slowly.ts';
import { toldOf } from '../../support/harness/told.ts';
import {
  planSimulator,
  simulatorOf,
  withoutIdleTime,
  workloadIn,
} from '../../support/programs/test-files.ts';
import { ECHOES, LISTS } from '../../support/stacks/run.ts';

const OF_CLIENTS = /^client|slow-disk|blackhole/;

async function runOf(name, options = {}, file = ECHOES) {
  const { system } = await workloadIn(file, name);
  const usual = parseRunOptions({}, faultKindsOf(system), true).nemesis;
  const run = await simulatorOf(
    file,
    usual.filter((kind) => !OF_CLIENTS.test(kind)),
    name,
    withoutIdleTime,
  );
  const sizes = { nodes: 2, concurrency: 2, timeLimitMs: 90_000 };
  return await run('1', { ...sizes, hasPhases: true, file, ...options });
}

test('a correct client passes all phases, and the verdict says what met traffic', async () => {
  const { verdict, reasons, faults } = (await runOf('none')).result;
  expect(verdict).toBe('pass');
  expect(reasons[0]).toMatch(/^faults tested: .*; the longest was db-\w+, for (1[6-9]|2\d)\./);
  for (const kind of [
    'close',
    'truncate',
    'fragment',
    'half-open',
    'late-reply',
    'sigterm',
    'pause',
  ]) {
    expect(reasons[0]).toMatch(new RegExp(`\\d db-${kind}[,;]`));
    expect(faults.map((fault) => fault.kind)).toContain(kind);
  }
  expect(reasons[1]).toMatch(
    /partition-halves, .*partition-one, .*slow-links were not tested: there was no traffic between the nodes/,
  );
  expect(reasons.join()).toContain('a connection that hangs forever (add `callLimitMs`)');
  expect(faults.filter(({ kind }) => kind.startsWith('partition'))).toEqual([]);
});

test('kills get the time of the partitions between nodes that never talk', async () => {
  const options = { nemesis: ['partition-one', 'kill'], timeLimitMs: 25_000, concurrency: 1 };
  const { faults } = (await runOf('none', options)).result;
  expect(faults.filter(({ id }) => id.endsWith('-1'))).toContainEqual(
    expect.objectContaining({ kind: 'kill' }),
  );
});

test.each([
  ['deaf', /^Unavailable: node \d stopped responding at .* db-/],
  ['forgets-calls', /^Unavailable: a call of echo to node \d began at .* never returned.* db-/],
  ['keeps-bytes', /a reply is wrong/],
  ['whole-chunks', /a reply is wrong/],
  ['ignores-end', /^Unavailable: node \d stopped responding/],
  ['gives-up', /^Unavailable: node \d stopped responding/],
])('the default run finds the bug %s', async (name, sentence) => {
  expect(toldOf((await runOf(name)).result)).toMatch(sentence);
});

test('some resets of the default run follow a message of a new connection', async () => {
  const { plan, result } = await runOf('none', { nemesis: ['db-reset'], timeLimitMs: 14_000 });
  expect(result.verdict).toBe('pass');
  const messages = plan.faults.map(({ params }) => params.message);
  expect(messages).toEqual(expect.arrayContaining([undefined, 1, 2]));
});

test('a late reply reaches the next caller', async () => {
  const options = { nemesis: ['db-late-reply'], timeLimitMs: 17_000 };
  expect(toldOf((await runOf('takes-late-replies', options)).result)).toMatch(/a reply is wrong/);
});

test.each([
  ['without-timeout', /^Unavailable/],
  ['times-out', / 0 violations/],
])('the client %s meets connections that stay silent', async (name, sentence) => {
  const { result } = await runOf(name, { nemesis: ['db-blackhole'], timeLimitMs: 14_000 });
  expect(result.sentence).toMatch(sentence);
});

test('a silence is healed while a call is open', async () => {
  const { plan } = await runOf('times-out', { timeLimitMs: 1 });
  const pause = { id: 'f', ...timed(100), kind: 'db-pause', target: { nodes: [1] }, params: {} };
  // The call has timed out at the planned end, and its client pauses.
  const ops = [200, 1500, 3000].map((at) => ({ id: `c${at}`, at, f: 'echo', value: at }));
  const { result } = await (await planSimulator(ECHOES, 'times-out'))({
    ...{ ...plan, clients: [{ id: 0, ops }], knobs: { ...plan.knobs, timeLimitMs: 4000 } },
    faults: [{ ...pause, end: { on: 'time', afterMs: 1200, endsInCall: true } }],
  });
  const [{ applied, healed }] = result.faults;
  expect((healed - applied) / 1e6).toBeGreaterThan(1400);
  expect((healed - applied) / 1e6).toBeLessThan(1500);
});

test('a pause lasts until the lease of its victim has expired', async () => {
  const { sentence, faults } = (await runOf('lease', { nemesis: ['pause'], timeLimitMs: 16_000 }))
    .result;
  expect(sentence).toContain('was returned twice');
  const held = faults
    .filter(({ id }) => id.startsWith('p'))
    .map((one) => (one.healed - one.applied) / 1e6);
  expect(held.filter((ms) => ms > 2000 && ms < 3000).length).toBeGreaterThan(0);
  expect(held.filter((ms) => ms < 600).length).toBeGreaterThan(0);
});

test.each([
  [
    'cured',
    /^Unavailable: node 1 stopped responding at .* no fault was active after \d.* db-reset of node 1 /,
  ],
  ['hanging', /^Unavailable: a call of echo .* mayHang: \['echo'\].* db-lose-reply /],
  ['must-end', /^Unavailable: a call of echo/],
])('%s is stuck', async (name, sentence) => {
  expect(toldOf((await runOf(name, { timeLimitMs: 3000 })).result)).toMatch(sentence);
});

test.each(['cured-patient', 'cured-never', 'cured-exempt', 'stays-silent', 'may-hang'])(
  '%s is allowed to be stuck',
  async (name) => {
    const { checks } = (await runOf(name, { timeLimitMs: 3000 })).result;
    expect(checks.length).toBeGreaterThan(2);
    expect(checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  },
);

test('--without must leave a fault of --nemesis', () => {
  expect(() => parseRunOptions({ nemesis: 'kill', without: 'kill' })).toThrow('leaves out all');
  expect(parseRunOptions({ nemesis: 'kill,pause', without: 'kill' }).nemesis).toEqual(['pause']);
  expect(parseRunOptions({ nemesis: 'none', without: 'kill' }).nemesis).toEqual(['none']);
});

test('a short limit is a quick look, and the verdict says so', async () => {
  const { verdict, reasons } = (await runOf('none', { timeLimitMs: 5000 })).result;
  expect(verdict).toBe('pass');
  expect(reasons[1]).toMatch(/^this short run had no time for: a long outage, /);
});

test('a partition counts only if its links have carried something', async () => {
  const options = { nemesis: ['partition-one'], hasPhases: false, timeLimitMs: 3000 };
  const silent = (await runOf('none', options)).result;
  expect(silent.faults[0].whyUnmet).toBe('there was no traffic between the nodes');
  expect(silent.sentence).toContain('0 faults verified');
  const { faults } = (await runOf('peers', { ...options, isNemesisChosen: true }, LISTS)).result;
  expect(faults[0]).toMatchObject({ verified: expect.any(Number) });
  expect(faults[0].whyUnmet).toBeUndefined();
});

test.each(['clients', 'peers'])('each fault of connections reaches the %s', async (side) => {
  const workload = await workloadIn(LISTS, 'peers');
  const sizes = { nodes: 2, concurrency: 1, timeLimitMs: 1 };
  const plan = generatePlan({ ...sizes, seed: '1', workload, nemesis: [], world: 'simulation' });
  const simulate = await planSimulator(LISTS, 'peers');
  for (const kind of ['close', 'truncate', 'fragment', 'half-open']) {
    const faults = [{ ...plan.faults[0], kind, params: { with: side } }];
    expect(
      (await simulate({ ...withoutIdleTime(plan), faults })).result.faults,
      kind,
    ).toMatchObject([{ verified: expect.any(Number), healVerified: expect.any(Number) }]);
  }
});

test('a failure of a phase replays exactly, and shrinks to the fault that causes it', async () => {
  const options = {
    nemesis: ['db-truncate', 'db-delay'],
    timeLimitMs: 13_000,
    concurrency: 1,
    nodes: 1,
  };
  const { plan, result } = await runOf('keeps-bytes', options);
  const simulate = await planSimulator(ECHOES, 'keeps-bytes');
  const first = await simulate(plan);
  expect(first.result.traceHash).toBe(result.traceHash);
  let tries = 0;
  const fails = async (candidate) => {
    const run = await simulate(candidate);
    const isSame = signatureOf(run.result) === signatureOf(result);
    return isSame ? { result: run.result, history: run.recording.history } : undefined;
  };
  const failed = { result, history: first.recording.history };
  const shrunk = await shrinkSlowly(plan, failed, fails, (isUrgent) => isUrgent && ++tries < 30);
  expect(new Set(shrunk.plan.faults.map(({ kind }) => kind))).toEqual(new Set(['db-truncate']));
  expect(shrunk.plan.faults.length).toBeLessThan(3);
});

test('clients pipeline in bursts, and rest in the first part of an outage', async () => {
  const { plan } = await runOf('pipelined', { nemesis: ['db-kill'], timeLimitMs: 20_000 });
  const phases = plan.phases.map((phase) =>
    phase.load === 'steady' ? { ...phase, load: 'bursts' } : phase,
  );
  const { result, recording } = await (await planSimulator(ECHOES, 'pipelined'))({
    ...plan,
    phases,
  });
  let [open, most] = [0, 0];
  for (const { type } of recording.history.filter(({ client }) => client === 0)) {
    open += type === 'invoke' ? 1 : -1;
    most = Math.max(most, open);
  }
  expect({ verdict: result.verdict, most }).toEqual({ verdict: 'pass', most: 4 });
  const { applied, healed } = result.faults.at(-1);
  const begun = recording.history.filter(
    ({ type, time }) => type === 'invoke' && time > applied - 1e9 && time < healed,
  );
  expect((begun[0].time - applied) / (healed - applied)).toBeCloseTo(0.7, 1);
});
