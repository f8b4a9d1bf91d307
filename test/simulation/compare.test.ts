/** Both sides of CAP under one cut: the same operations and faults, and what each registry made of them. */
import { describe, expect, test } from 'vitest';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { comparisonPlan, numbersOf } from '../../workloads/discovery/comparison.ts';
import { registryDiscovery } from '../../workloads/discovery/registry-workload.ts';
import { type DiscoveryWorkload, discovery } from '../../workloads/discovery/workload.ts';

const request = {
  fault: 'partition-halves',
  nodes: 3,
  seed: '5eed',
  timeLimitMs: 30_000,
  // With the short timings of real servers.
  world: 'process',
} as const;

function run(workload: DiscoveryWorkload, cluster: Readonly<Record<string, number>> = {}) {
  const drawn = comparisonPlan(workload, request);
  const plan = { ...drawn, cluster: { ...drawn.cluster, ...cluster } };
  const { result, recording } = runSimulated(plan, workload, {
    now: () => Date.now(),
    commit: null,
  });
  return { plan, result, numbers: numbersOf(result, recording.history) };
}

describe('both sides of CAP under one cut', () => {
  const zookeeper = run(discovery);
  const eureka = run(registryDiscovery);

  test('they get the same operations and the same fault', () => {
    expect(zookeeper.plan.clients).toEqual(eureka.plan.clients);
    expect(zookeeper.plan.faults).toEqual(eureka.plan.faults);
    expect(zookeeper.numbers?.victims?.nodes).toEqual(eureka.numbers?.victims?.nodes);
  });

  test('each keeps what it promises', () => {
    expect(zookeeper.result.reasons).toEqual([]);
    expect(eureka.result.reasons).toEqual([]);
  });

  test('ZooKeeper refuses where it is cut off, and forgets at once', () => {
    const { victims, others, dead = [], longestMissingMs, agreedAfterMs } = zookeeper.numbers ?? {};
    expect(longestMissingMs).toBe(0);
    expect(victims?.refusedAfterMs).toBeLessThan(1000);
    expect(victims?.registrations).toEqual({ asked: 1, accepted: 0 });
    // Its consumers go on with the list that they have.
    expect(victims?.callable).toBe(victims?.lookUps.asked);
    expect(others?.registrations).toEqual({ asked: 2, accepted: 2 });
    expect(dead.find(({ end }) => end === 'left')?.listedForMs).toBe(0);
    expect(agreedAfterMs).toBeLessThan(5000);
  });

  test("Eureka's rules answer everywhere, with old lists", () => {
    const { victims, others, dead = [], longestMissingMs, agreedAfterMs } = eureka.numbers ?? {};
    expect(victims?.lookUps.answered).toBe(victims?.lookUps.asked);
    expect(others?.lookUps.answered).toBe(others?.lookUps.asked);
    expect(victims?.registrations).toEqual({ asked: 1, accepted: 1 });
    // The other side learns of the new provider after the cut.
    expect(longestMissingMs).toBeGreaterThan(4000);
    expect(dead.find(({ end }) => end === 'died')?.listedForMs).toBeGreaterThan(3000);
    expect(agreedAfterMs).toBeGreaterThan(0);
  });

  test('without its repairs the registry never agrees again', () => {
    const { result, numbers } = run(registryDiscovery, { hints: 0, heartbeats: 0 });
    expect(result.verdict).toBe('violation');
    expect(result.reasons.join('\n')).toMatch(
      /^Replicas differ: .*\nfound by the checker agreement/s,
    );
    expect(numbers?.agreedAfterMs).toBe(null);
  });
});
