/** The wire tap on simulated wires: silent about right servers, and naming the peer where one is wrong. */

import { describe, expect, test } from 'vitest';
import type { SourcePatch } from '../../src/build/bundle.ts';
import type { Anomaly } from '../../src/checker/verdict.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { MakeServer } from '../../src/harness/interfaces/nodes.ts';
import type { Recording } from '../../src/harness/recording/recording.ts';
import { interpret } from '../../src/harness/run/interpreter.ts';
import { SimulationWorld } from '../../src/harness/world/simulation/simulation-world.ts';
import { zookeeperCheckers } from '../../src/systems/zookeeper/checkers/checkers.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { makeUmpireServer } from '../../src/systems/zookeeper/nodes/umpire.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { register } from '../../workloads/register/workload.ts';
import { importWith } from '../support/planted/patched-modules.ts';

interface Run {
  readonly seed: string;
  readonly nemesis: readonly string[];
  readonly nodes: number;
  readonly timeLimitMs?: number;
}

/** What the checks of the wires say, without any help of the servers. */
function check(
  { seed, nemesis, nodes, timeLimitMs = 5000 }: Run,
  makeServer: MakeServer = makeUmpireServer,
) {
  const plan = generatePlan({
    ...{ seed, nemesis, nodes, workload: register },
    ...{ concurrency: 5, timeLimitMs, world: 'simulation' },
  });
  const world = new SimulationWorld({ plan, system: zookeeper, makeServer, isTapped: true });
  let recording: Recording | undefined;
  interpret(plan, world, register, (ended) => {
    recording = ended;
  });
  const failure = world.drive(() => recording !== undefined);
  if (recording?.wires === undefined) throw new Error(failure ?? 'nothing was tapped');
  const evidence = { plan, wires: recording.wires } as unknown as Evidence;
  const ofWires = zookeeperCheckers.filter(({ name }) => /^(wire|tap)-/.test(name));
  return ofWires.flatMap((checker) => checker.check(evidence));
}

/** A server with its sources changed. */
const mutant = (...patches: SourcePatch[]): MakeServer =>
  importWith(patches, 'src/systems/zookeeper/nodes/umpire.ts').makeUmpireServer;

/** The first anomaly over some seeds that has this reason. */
function firstOf(reason: RegExp, runs: readonly Run[], make: MakeServer): Anomaly {
  for (const run of runs) {
    const anomalies = check(run, make).flatMap((result) => result.anomalies);
    const found = anomalies.find(({ kind, story = ['', kind] }) => reason.test(story[1] ?? ''));
    if (found !== undefined) return found;
  }
  throw new Error(`no ${reason} in ${runs.length} runs`);
}

const seeds = (
  count: number,
  nemesis: readonly string[],
  nodes: number,
  timeLimitMs = 5000,
): Run[] =>
  Array.from({ length: count }, (_, index) => ({
    seed: `${index + 1}`,
    nemesis,
    nodes,
    timeLimitMs,
  }));

describe('the wire tap in simulation', () => {
  test('right servers under partitions, kills and power losses break no rule on the wire', () => {
    const runs: readonly Run[] = [
      { seed: 'a1', nemesis: ['partition-halves', 'kill'], nodes: 3 },
      { seed: 'a2', nemesis: ['power-loss', 'partition-one-way'], nodes: 5 },
      { seed: 'a3', nemesis: ['kill-all', 'pause'], nodes: 4 },
    ];
    for (const run of runs) {
      for (const result of check(run)) {
        expect(result).toMatchObject({ verdict: 'pass', anomalies: [] });
      }
    }
  });

  test('the tap changes nothing', () => {
    const hash = (isTapped: boolean): string => {
      const plan = generatePlan({
        ...{ seed: '7', nemesis: ['kill'], nodes: 3, workload: register },
        ...{ concurrency: 3, timeLimitMs: 2000, world: 'simulation' },
      });
      const world = new SimulationWorld({
        plan,
        system: zookeeper,
        isTapped,
      });
      let isOver = false;
      interpret(plan, world, register, () => {
        isOver = true;
      });
      world.drive(() => isOver);
      return world.traceHash();
    };
    expect(hash(true)).toBe(hash(false));
  });

  test('half is enough: a leader without a quorum is named', () => {
    const make = mutant(...patchesOf(zooEntries(['half-is-enough'])));
    const found = firstOf(/“a quorum has .*” is false/, seeds(10, ['partition-halves'], 4), make);
    expect(found.nodes).toHaveLength(1);
  });

  test('a leader that commits with the first acknowledgement is named', () => {
    const make = mutant({
      file: 'src/server/core/zab/leader.ts',
      find: 'if (this.#isEnded || !this.#hasQuorum(proposal)) return;',
      replacement: 'if (this.#isEnded || proposal.acks.size === 0) return;',
    });
    const reason = /ProposalCommitted.*“a quorum has acknowledged it” is false/;
    const found = firstOf(reason, seeds(3, [], 5, 300), make);
    expect(found.message).toMatch(
      /^at \S+ s server \d sent COMMIT of 0x\w+ to server \d, before a quorum/,
    );
  });

  test('a leader that activates learners before a quorum of them is named', () => {
    const make = mutant({
      file: 'src/server/core/zab/leader.ts',
      find: 'if (!this.#membership.containsQuorum(this.#newLeaderAcks)) return;',
      replacement: 'if (this.#newLeaderAcks.size < 2) return;',
    });
    const reason = /LeaderEstablished.*“a quorum has acknowledged NEWLEADER” is false/;
    const found = firstOf(reason, seeds(8, ['kill-all'], 5), make);
    expect(found.nodes).toHaveLength(1);
  });

  test('a server that acknowledges what it has not flushed is named when it has lost it', () => {
    const make = mutant(...patchesOf(zooEntries(['ack-before-flush'])));
    const reason = /server \d is next seen to have no more than \S+, but had \S+ on its disk/;
    const found = firstOf(reason, seeds(10, ['power-loss'], 3), make);
    expect(found.nodes).toHaveLength(1);
  });

  test('a follower that answers its clients when it has a proposal is named', () => {
    const make = mutant(
      {
        file: 'src/server/core/zab/follower.ts',
        find: 'this.#proposed(packet, (decided) => this.#log(decided));',
        replacement: `this.#proposed(packet, (decided) => {
          this.#log(decided);
          this.#pending.commit(decided.zxid);
          this.#applyCommitted();
        });`,
      },
      {
        file: 'src/server/core/zab/follower.ts',
        find: 'const entry = this.#pending.commit(zxid);',
        replacement:
          'const entry = this.#pending.commit(zxid);\n    if (entry === undefined) return;',
      },
    );
    const found = firstOf(/^acknowledged-without-quorum$/, seeds(3, [], 3, 300), make);
    expect(found.message).toMatch(/^server \d acknowledged a \w+ of .+ as 0x\w+/);
  });
});
