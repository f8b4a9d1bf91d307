/** All experiments on claims, under several seeds, and all faults that they name. */

import { describe, expect, test } from 'vitest';
import { claims, type RecordedVerdict } from '../../spec/claims/index.ts';
import { worldsOf } from '../../spec/claims/recorded.ts';
import { isWorseWith } from '../../src/experiments/evidence-trials.ts';
import { experiments, measurements, simulateClaim } from '../../src/experiments/index.ts';
import { Observations } from '../../src/experiments/observations.ts';
import { importWith } from '../support/planted/patched-modules.ts';
import { sized } from '../support/setup/size.ts';

const SEEDS = Array.from({ length: 10 }, (_, index) => `long-${index}`);
const severity: readonly RecordedVerdict[] = ['holds', 'qualified', 'refuted', 'undecided'];

const verdicts = new Map();

function verdictOf(claim: string): RecordedVerdict | undefined {
  if (verdicts.has(claim)) return verdicts.get(claim);
  const all = new Observations();
  for (const seed of SEEDS.slice(0, sized(1, 10))) {
    const ending = simulateClaim(claim, seed);
    if (!ending.ok) throw new Error(`seed ${seed}: ${ending.error}`);
    all.add(ending.seen);
  }
  verdicts.set(claim, all.verdict());
  return all.verdict();
}

const recordedOf = (id: string) => claims.find((claim) => claim.id === id)?.recorded ?? [];

test('each speaks to another claim of the ledger, of the kind that the claim asks for', () => {
  const ids = [...experiments, ...measurements].map(({ claim }) => claim);
  expect(ids.length).toBeGreaterThan(30);
  expect(new Set(ids).size).toBe(ids.length);
  for (const { claim: id } of measurements) expect(recordedOf(id), id).toContain('measure');
  for (const { claim: id, worlds } of experiments) {
    const asked = recordedOf(id).flatMap((kind): readonly string[] => worldsOf[kind]);
    for (const world of worlds) expect(asked, `${id} in ${world}`).toContain(world);
  }
});

/** They run with real servers only. */
/** test/process/evidence-programs.test.ts runs the others. */
const simulated = experiments.filter(({ startsPrograms }) => startsPrograms !== true);

describe('as expected of the claim, or better where a model knows worse', () => {
  test.each([...simulated, ...measurements].map(({ claim }) => claim))('%s', (claim) => {
    const expected = claims.find((one) => one.id === claim)?.expected ?? 'holds';
    const verdict = verdictOf(claim);
    if (verdict === undefined) throw new Error('nothing was seen');
    const hasModel = claims.some((one) => one.id === claim && one.model !== undefined);
    if (hasModel) expect(severity.indexOf(verdict)).toBeLessThanOrEqual(severity.indexOf(expected));
    else expect(verdict).toBe(expected);
  });
});

describe('worse with the fault', () => {
  const withoutBundle = (patches, entryPoint) => importWith(patches, entryPoint);
  const faulty = experiments.filter(({ without }) => without !== undefined);
  test.each(faulty.map(({ claim }) => claim))('%s', async (claim) => {
    const without = experiments.find((one) => one.claim === claim)?.without;
    const healthy = verdictOf(claim);
    if (without === undefined || healthy === undefined) throw new Error('nothing to compare');
    // The command makes a bundle for each fault. One is enough to test that.
    const load = claim === faulty[0]?.claim ? undefined : withoutBundle;
    expect(await isWorseWith(claim, without, healthy, SEEDS, load)).toBe(true);
  });

  test('but not with a harmless change', async () => {
    const [one] = faulty.filter(({ without }) => typeof without === 'object');
    if (one === undefined || typeof one.without !== 'object')
      throw new Error('no fault is its own');
    const harmless = { ...one.without, title: 'no fault', replace: one.without.find };
    const [healthy, seeds] = [verdictOf(one.claim) ?? 'holds', SEEDS.slice(0, sized(1, 10))];
    expect(await isWorseWith(one.claim, harmless, healthy, seeds, withoutBundle)).toBe(false);
  });
});
