/** Three nodes in virtual time for a system of `defineSystem`, so that tests can wait for minutes at no cost. */

import { setImmediate } from 'node:timers/promises';
import { now, settled, sleep, type Task } from '../../../src/base/task.ts';
import type { Role } from '../../../src/harness/define/system-definition.ts';
import type { ClientLibrary } from '../../../src/harness/interfaces/client-driver.ts';
import type { RealMachines } from '../../../src/harness/interfaces/machines.ts';
import type { NodeAddress } from '../../../src/harness/interfaces/node-address.ts';
import { NO_GAPS } from '../../../src/harness/interfaces/primitives.ts';
import type { Answer, AnswerTo, Question } from '../../../src/harness/interfaces/questions.ts';
import type { AskedRoles } from '../../../src/harness/interfaces/roles.ts';
import type { System } from '../../../src/harness/interfaces/system.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type {
  ClientSpec,
  Injection,
  Probe,
  ProbeResult,
  Remains,
  World,
  WorldClient,
} from '../../../src/harness/interfaces/world.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import type { RunOutcome } from '../../../src/harness/run/one-run.ts';
import { runPlan } from '../../../src/harness/run/one-run.ts';
import { LibraryClient } from '../../../src/harness/world/real/library-client.ts';
import { RealDisks } from '../../../src/harness/world/real/real-disks.ts';

const nodes: readonly NodeAddress[] = [1, 2, 3].map((node) => ({
  node,
  host: '',
  clientHost: '',
  ports: {},
  dial: {},
}));

/** The members of a definition that the mock does not use. A client is the id of its node. */
export const mockSystem = {
  name: 'mock',
  ports: {},
  program: () => ({ command: [] }),
  open: ({ id }: { readonly id: number }): number => id,
};

export class MockCluster implements World {
  readonly name = 'process';
  readonly primitives = NO_GAPS;
  readonly services = undefined;
  readonly machines: RealMachines = {
    kind: 'real',
    disks: new RealDisks(() => {}),
    held: undefined,
    addresses: () => nodes,
    wires: () => undefined,
    takeLagMs: () => 0,
    bootstrap: () => now(true),
  };
  nowMs = 0;
  leader = 1;
  /** The next node takes over when the leader has been out of reach for so long. */
  failoverMs = Number.POSITIVE_INFINITY;
  /** A leader that was replaced. It believes that it leads until its fault is healed. */
  deposed: number | undefined;
  /** The time of the last injection or heal. */
  disturbedMs = Number.NEGATIVE_INFINITY;
  onFailover = (): void => {};
  readonly #cuts = new Set<string>();
  readonly #stopped = new Map<number, 'dead' | 'paused'>();
  readonly #timers = new Set<{ readonly atMs: number; readonly action: () => void }>();
  #election: { cancel(): void } | undefined;
  #system!: System;

  readonly role = async ({ id }: { readonly id: number }): Promise<Role | undefined> => {
    if (this.#stopped.has(id)) return undefined;
    return id === this.leader || id === this.deposed ? 'leader' : 'follower';
  };

  isReachable(node: number): boolean {
    return (
      !this.#stopped.has(node) &&
      nodes.filter((to) => this.#cuts.has(`${node} ${to.node}`)).length < 2
    );
  }

  async run(
    plan: Plan,
    workload: Workload,
    signal = new AbortController().signal,
  ): Promise<RunOutcome> {
    this.#system = workload.system;
    const outcomes: RunOutcome[] = [];
    runPlan(plan, this, workload, { now: () => 0, commit: null, signal }, (one) =>
      outcomes.push(one),
    );
    while (outcomes[0] === undefined) {
      if (this.nowMs > 3_600_000) throw new Error('the run does not end');
      const next = [...this.#timers].reduce((a, b) => (b.atMs < a.atMs ? b : a));
      this.#timers.delete(next);
      this.nowMs = next.atMs;
      next.action();
      await setImmediate();
    }
    return outcomes[0];
  }

  schedule(delayMs: number, action: () => void): { cancel(): void } {
    const timer = { atMs: this.nowMs + delayMs, action };
    this.#timers.add(timer);
    return { cancel: () => this.#timers.delete(timer) };
  }

  *inject(injection: Injection): Task {
    const { action, node, from, to } = injection as Injection &
      Record<'node' | 'from' | 'to', number>;
    if (action === 'cut') this.#cuts.add(`${from} ${to}`);
    else if (action === 'join') this.#cuts.delete(`${from} ${to}`);
    else if (action === 'start' || action === 'resume') this.#stopped.delete(node);
    else this.#stopped.set(node, action === 'kill' ? 'dead' : 'paused');
    this.disturbedMs = this.nowMs;
    this.#watchLeader();
    yield* sleep(this, 1);
  }

  #watchLeader(): void {
    if (this.deposed !== undefined && this.isReachable(this.deposed)) this.deposed = undefined;
    if (this.isReachable(this.leader)) {
      this.#election?.cancel();
      this.#election = undefined;
      return;
    }
    this.#election ??= this.schedule(this.failoverMs, () => {
      this.#election = undefined;
      this.deposed = this.leader;
      this.leader = (this.leader % nodes.length) + 1;
      this.onFailover();
    });
  }

  *probe<Asked extends Question>(question: Asked): Task<AnswerTo<Asked>> {
    return (yield* this.#answer(question)) as AnswerTo<Asked>;
  }

  *#answer(question: Question): Task<Answer> {
    const { probe } = question;
    if (probe === 'agreement') return { probe, missing: undefined };
    if (probe === 'used-links') return { probe, links: undefined };
    if (probe === 'retransmissions') return { probe, counts: new Map() };
    const result = yield* this.#observe(question);
    yield* sleep(this, 1);
    return result;
  }

  *#observe(question: Question): Task<ProbeResult> {
    const { probe, node, from, to } = question as Probe & Record<'node' | 'from' | 'to', number>;
    if (probe === 'link')
      return { probe, state: this.#cuts.has(`${from} ${to}`) ? 'blocked' : 'open' };
    if (probe === 'process') return { probe, state: this.#stopped.get(node) ?? 'running' };
    const { ask } = this.#system.roles as AskedRoles;
    return { probe: 'mode', mode: yield* settled(ask(nodes[node - 1] as NodeAddress, nodes)) };
  }

  connect(spec: ClientSpec): WorldClient {
    const library = this.#system.client as ClientLibrary;
    return new LibraryClient({ spec, library, nodes, monotonicMs: () => this.nowMs });
  }

  stop(): Task<Remains> {
    const logs = new Map(nodes.map(({ node }) => [node, [`a warning of node ${node}`]]));
    return now({ files: new Map(), logs, traceHash: null });
  }

  readonly start = (): Task => sleep(this, 1);
  readonly nowNs = (): number => Math.round(this.nowMs * 1e6);
  readonly on = (): void => {};
}
