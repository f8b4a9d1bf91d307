/** Names the code that simulates. Two machines with the same name get the same result from the same plan. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { usualFaults } from '../../harness/generate/phase-table.ts';
import { asWorkload } from '../../harness/interfaces/runnable.ts';
import { planHash } from '../../harness/plan/plan-hash.ts';
import type { Engine } from '../engine/engine.ts';
import type { RunContext } from '../engine/run-context.ts';
import { plansOf } from '../plans/portfolio.ts';

const PLANS = 10;

/**
 * 16 hex digits: a hash of the engine, of the bugs that can be planted in it, and of some plans. The source map is left out,
 * because it contains paths of this machine.
 */
export async function codeVersion({ testbed }: Pick<RunContext, 'testbed'>): Promise<string> {
  const text = readFileSync(await testbed.engineFile([]), 'utf8');
  const engine = await testbed.importEngine([]);
  const hash = createHash('sha256');
  hash.update(text.replace(/\/\/# sourceMappingURL=.*\n?$/, ''));
  hash.update(testbed.knownBugs?.() ?? '');
  for (const name of planNames(engine)) hash.update(name);
  return hash.digest('hex').slice(0, 16);
}

/** The engine does not contain the code that makes plans. */
function planNames({ workloads }: Engine): readonly string[] {
  const [first, ...others] = [...workloads.values()].flatMap((one) => asWorkload(one) ?? []);
  if (first === undefined) return [];
  const ofSystem = [first, ...others.filter(({ system }) => system === first.system)];
  const request = {
    ...{ seed: '5eed', workloads: ofSystem.map(({ name }) => name), nemesis: usualFaults },
    ...{ concurrency: 5 },
  };
  const { coverage, planAt } = plansOf(request, ofSystem);
  return [`${coverage}`, ...Array.from({ length: PLANS }, (_, index) => planHash(planAt(index)))];
}
