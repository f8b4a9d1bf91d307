/**
 * Runs a plan in any world. It uses callbacks and never awaits.
 *
 *   start, wait until the ensemble serves → setup → workload with faults → heal all, verified → settle →
 *   wait until everyone serves → the same clients go on → read everything from every server → close → stop, collect the files
 *
 * This file only records what happens. `judge.ts` decides the verdict.
 */

import { nodeWordOf } from '../../base/node-word.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import { isAboutWrite } from '../../checker/findings.ts';
import type { Program } from '../../program/program.ts';
import { HistoryRecorder } from '../history/history.ts';
import type { TimedEvent } from '../interfaces/evidence.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import type { SessionJournal } from '../interfaces/system-capabilities.ts';
import type { Workload } from '../interfaces/workload.ts';
import { requiredKinds } from '../interfaces/workload.ts';
import type { ServerExit, World } from '../interfaces/world.ts';
import type { DiskEvent } from '../interfaces/world-capabilities.ts';
import { tell } from '../judge/headline.ts';
import { errorsIn, mayBeMisconfigured } from '../judge/workload-mistakes.ts';
import { faultKindsOf } from '../nemesis/faults.ts';
import { Nemesis } from '../nemesis/nemesis.ts';
import type { Fork } from '../plan/fork.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording, Unavailability } from '../recording/recording.ts';
import { awaitServing, bootstrap, type Modes, probeModes } from '../world/shared/ensemble.ts';
import { assertionNotes } from './assertion-notes.ts';
import { betweenPhases } from './between-phases.ts';
import { awaitCatchUp, runFinals } from './catch-up.ts';
import { ClientRunner, type RunContext } from './client-runner.ts';
import { FinalOperations } from './final-operations.ts';
import { followSteps } from './follow-steps.ts';
import { readInitialState } from './initial-state.ts';
import { watchLeaders } from './leader-watch.ts';
import { paceOf } from './load.ts';
import { visitOldLeaders } from './old-leader.ts';
import { Progress } from './progress.ts';

/** How far a run is. */
export interface RunStatus {
  /** Set while the run waits for the system. */
  readonly waitingFor: string | undefined;
  /** Operations that clients have begun. */
  readonly operations: number;
  /** Set if operations have ended for a while, and none has succeeded. It has their errors. */
  readonly errors?: string;
  /** Set if a violation is certain. The run then goes on to its final reads. */
  readonly violation?: string;
  /** Kinds of the faults that are open now. */
  readonly faults: readonly string[];
  /** Estimated time to the end of the run, without judging it. */
  readonly leftMs: number;
}

const SETUP_ATTEMPTS = 5;
const SETUP_RETRY_MS = 1000;
const PENDING_POLL_MS = 500;
/** After so long without a success, the status of a run has its errors. */
const FAILING_MS = 3000;
const LAG_POLL_MS = 250;
const FAILOVER_POLL_MS = 100;
const CLOSE_TIMEOUT_MS = 3000;
/** After the last write, so that commits and flushes reach everyone. */
const QUIET_TICKS = 6;
const MAX_OVERTIME_MS = 20_000;
const MIN_RECOVERY_MS = 1000;
/**
 * The recovery phase may last this long, or three session timeouts if that is longer. By then every waiting
 * client must have been served.
 */
const MAX_RECOVERY_MS = 20_000;
const RECOVERY_TIMEOUTS = 3;

/** Returns a function that reports how far the run is. `signal` ends the run with what was recorded so far. */
export function interpret(
  plan: Plan,
  world: World,
  workload: Workload,
  done: (recording: Recording) => void,
  signal?: AbortSignal,
  forks: readonly Fork[] = [],
): () => RunStatus {
  const interrupt = (): void => interpreter.interrupt();
  const interpreter = new Interpreter(plan, world, workload, (recording) => {
    signal?.removeEventListener('abort', interrupt);
    done(recording);
  });
  for (const fork of forks) world.schedule(fork.time / 1e6, () => interpreter.fork(fork));
  signal?.addEventListener('abort', interrupt);
  if (signal?.aborted === true) interrupt();
  else interpreter.start();
  return () => interpreter.status();
}

/**
 * All entries have the same fields in the same order, so that checkers read hundreds of thousands of them
 * quickly.
 */
function timedEvent(event: TracedEvent, time: number, durable: unknown): TimedEvent {
  const { v, node, incarnation, n, now, wallMs, act, args, post, cause } = event;
  return { v, node, incarnation, n, now, wallMs, act, args, post, cause, time, durable };
}

function describeExit({ node, reason, output = [] }: ServerExit): string {
  if (output.length === 0) return reason;
  return `${reason.split(';')[0]}. Its log is servers/${node}/server.log, beside the report. Its last output:\n${output.map((line) => `    ${line}`).join('\n')}`;
}

class Interpreter {
  readonly #plan: Plan;
  readonly #world: World;
  readonly #wholeOutput: Recording['wholeOutput'];
  readonly #workload: Workload;
  readonly #done: (recording: Recording) => void;
  readonly #recorder: HistoryRecorder;
  readonly #journal: SessionJournal | undefined;
  readonly #nemesis: Nemesis;
  readonly #run: RunContext;
  readonly #nodes: readonly number[];
  /** Only those that serve, if some stay down after the faults. */
  #clientNodes: readonly number[];
  readonly #events = new Map<number, TimedEvent[]>();
  readonly #unavailable: Unavailability[] = [];
  readonly #problems: string[] = [];
  readonly #runners: ClientRunner[] = [];
  /** The kinds of operations that have succeeded, also as reads outside the history. */
  readonly #succeeded = new Set<string>();
  #hasWaitedForWrite = false;
  #maxLagMs = 0;
  #finalLagMs = 0;
  #waitingFor: string | undefined;
  #workloadNs: [number, number] = [0, 0];
  #isHealing = false;
  #isFinished = false;
  /** The evidence from before a drill. Later events are not recorded. */
  #beforeDrill: Pick<Recording, 'files' | 'wires'> | undefined;

  constructor(plan: Plan, world: World, workload: Workload, done: (recording: Recording) => void) {
    this.#plan = plan;
    this.#world = world;
    this.#workload = workload;
    this.#done = done;
    this.#waitingFor = `all ${nodeWordOf(plan)}s to serve`;
    this.#wholeOutput = workload.readsOutput === true ? world.output?.keepWhole() : undefined;
    this.#nodes = Array.from({ length: plan.cluster.nodes }, (_, index) => index + 1);
    this.#clientNodes = nodesTaking('clients', workload.system, plan.cluster.nodes);
    for (const sid of this.#nodes) this.#events.set(sid, []);
    this.#recorder = new HistoryRecorder(world, plan.clients.length);
    this.#journal = workload.system.journal?.(() => world.nowNs());
    const { system } = workload;
    const site = { plan, world, workload, recorder: this.#recorder, nemesis: () => this.#nemesis };
    const { progressMs } = plan.knobs;
    const progress = progressMs === undefined ? undefined : new Progress(site, progressMs);
    this.#nemesis = new Nemesis(
      plan,
      world,
      this.#recorder,
      faultKindsOf(workload.system),
      system,
      progress,
    );
    const noteAssertion = assertionNotes(this.#recorder, (text) => this.#nemesis.decide(text));
    this.#run = {
      plan,
      world,
      workload,
      recorder: this.#recorder,
      journal: this.#journal,
      begins: (id) => this.#nemesis.operationBegins(id),
      succeeded: (entry) => {
        this.#succeeded.add(entry.f);
        this.#nemesis.operationSucceeded(entry);
      },
      assertionFailed: (node, assertion) => {
        if (!this.#isFinished) noteAssertion(node, assertion);
      },
      progress,
      problem: (text) => this.#problem(text),
    };
    if (world.output !== undefined) world.output.onAssertion = noteAssertion;
    world.onProblem?.((text) => this.#problem(text));
    world.disks?.onEvent((event) => this.#noteDisk(event));
    const readDurable = world.durableFiles && system.readsDurableStates?.();
    world.onEvent((event) => {
      if (this.#beforeDrill !== undefined) return;
      const durable = readDurable?.(event, () => world.durableFiles?.(event.node) ?? new Map());
      this.#events.get(event.node)?.push(timedEvent(event, world.nowNs(), durable));
    });
  }

  status(): RunStatus {
    const { entries } = this.#recorder;
    const { violation } = this.#nemesis;
    const [startNs] = this.#workloadNs;
    const isFailing =
      startNs > 0 &&
      this.#world.nowNs() - startNs > FAILING_MS * 1e6 &&
      !entries.some(({ type }) => type === 'ok');
    const errors = isFailing
      ? errorsIn(entries.filter(({ process }) => process !== 'nemesis'))
      : '';
    return {
      ...(errors !== '' && { errors }),
      ...(violation !== undefined && { violation }),
      waitingFor: this.#waitingFor ?? (this.#isHealing ? undefined : this.#awaitedByNemesis()),
      operations: entries.filter(({ type }) => type === 'invoke').length,
      faults: this.#nemesis.open,
      leftMs: this.#leftMs(),
    };
  }

  #awaitedByNemesis(): string | undefined {
    const { clock, hasMore } = this.#nemesis;
    const isLate = hasMore && clock.nowNs() > this.#workloadNs[1];
    return clock.waitingFor ?? (isLate ? 'the remaining faults' : undefined);
  }

  #leftMs(): number {
    const { knobs, final, cluster } = this.#plan;
    const afterwardsMs = final.settleMs + MIN_RECOVERY_MS + QUIET_TICKS * cluster.tickTimeMs;
    const [startNs, endNs] = this.#workloadNs;
    if (startNs === 0) return knobs.timeLimitMs + afterwardsMs;
    const leftMs = (endNs - (this.#isHealing ? this.#world : this.#nemesis.clock).nowNs()) / 1e6;
    return this.#isHealing
      ? Math.max(0, leftMs + afterwardsMs)
      : Math.max(0, leftMs) + afterwardsMs;
  }

  /** Bounded, so that a workload that fails on every operation does not hide the first reason. */
  #problem(text: string): void {
    if (this.#problems.length < 20 && !this.#problems.includes(text)) this.#problems.push(text);
  }

  start(): void {
    const { services } = this.#workload;
    for (const [target, answer] of services?.call(this.#workload) ?? []) {
      this.#world.serve(target, answer);
    }
    this.#pollLag();
    this.#phase('start');
    if (this.#workload.system.uses !== undefined && this.#world.used === undefined) {
      this.#problem(
        `the world ${this.#world.name} cannot start the services of \`uses\`: leave --connect out`,
      );
      this.#stop();
      return;
    }
    if (this.#workload.system.compose !== undefined)
      this.#waitingFor = 'Compose to build and start its services';
    const steps = this.#workload.lockstep?.follow(this.#plan, this.#world);
    this.#world.start((error) => {
      // A start may load code. No client has run yet, so such a stall cannot have changed the verdict.
      this.#world.takeLagMs();
      this.#maxLagMs = 0;
      if (error !== undefined) {
        this.#problem(`the run cannot begin: ${error}`);
        this.#stop();
        return;
      }
      if (steps === undefined) {
        this.#bootstrap(() => this.#awaitServing('start', (modes) => this.#setup(1, modes)));
        return;
      }
      this.#waitingFor = 'the steps of the model';
      followSteps(steps, this.#run, () => {
        this.#workloadNs[1] = this.#world.nowNs();
        // The nodes wait for each step, so a late harness changes nothing.
        this.#maxLagMs = 0;
        this.#stop();
      });
    });
  }

  #bootstrap(next: () => void): void {
    if (this.#workload.system.bootstrap === undefined || this.#plan.running !== undefined) {
      next();
      return;
    }
    this.#waitingFor = 'bootstrap()';
    bootstrap(this.#world, this.#plan.final.timeoutMs, (error) => {
      // The wait for service reports a node that has ended, with its output.
      if (error === undefined || this.#world.exits().length > 0) return next();
      this.#problem(error);
      this.#stop();
    });
  }

  fork({ seed, endsFaults }: Fork): void {
    const { streams } = this.#world;
    if (streams === undefined) this.#problem('this world has no `streams`, so it cannot fork');
    else streams.fork(seed);
    if (endsFaults === true) this.#nemesis.leaveOutTheRest();
  }

  interrupt(): void {
    if (this.#workloadNs[1] > 0 && !this.#isHealing) this.#workloadNs[1] = this.#world.nowNs();
    this.#stop({ isInterrupted: true });
  }

  #phase(name: string): void {
    this.#recorder.add({ process: 'nemesis', type: 'info', f: 'phase', value: name });
  }

  #noteDisk(value: DiskEvent): void {
    this.#recorder.add({ process: 'nemesis', type: 'info', f: 'disk', value });
  }

  #takeLag(): void {
    const lagMs = this.#world.takeLagMs();
    this.#maxLagMs = Math.max(this.#maxLagMs, lagMs);
    if (this.#isHealing) this.#finalLagMs = Math.max(this.#finalLagMs, lagMs);
  }

  #pollLag(): void {
    this.#takeLag();
    const broken = this.#world.broken?.();
    if (this.#isFinished) return;
    if (broken === undefined) this.#world.schedule(LAG_POLL_MS, () => this.#pollLag());
    else this.#stop();
  }

  #unavailableIn(phase: Unavailability['phase'], message: string): void {
    if (phase !== 'final' && mayBeMisconfigured(this.#plan, this.#workload.system)) {
      this.#problem(message);
    } else this.#unavailable.push({ phase, message, time: this.#world.nowNs() });
  }

  /** Continues only if these servers serve. Otherwise the run ends with that finding. */
  #awaitServing(phase: 'start' | 'final', next: (modes: Modes) => void, nodes = this.#nodes): void {
    const { timeoutMs } = this.#plan.final;
    const world = this.#world;
    this.#waitingFor = `all ${nodeWordOf(this.#plan)}s to serve`;
    const done = (isServing: boolean, modes: Modes, seen: string): void => {
      if (this.#isFinished) return;
      if (isServing) {
        this.#waitingFor = undefined;
        next(modes);
        return;
      }
      const healed = nodes.length === this.#nodes.length ? 'everything' : 'all but one server';
      // In a test file "the ensemble" would read as a service that the nodes use.
      const [who, whose] =
        this.#workload.system.library !== undefined
          ? ['the nodes', 'their']
          : ['the ensemble', 'its'];
      const when = phase === 'start' ? `${whose} start` : `${healed} was healed`;
      const [ended] = phase === 'start' ? world.exits() : [];
      const down = nodes.filter((node) => !isServingMode(modes.get(node)));
      const { system } = this.#workload;
      const leaders = [...modes.values()].filter((mode) => mode === 'leader');
      const maybeSharded = phase === 'start' && system.library !== undefined && leaders.length > 1;
      const causes =
        system.explainOutage?.(this.#events, down) ??
        (maybeSharded
          ? '. Only one node may lead, or one in each group if `role` returns { role, group }'
          : '');
      this.#unavailableIn(
        phase,
        ended === undefined
          ? `${who} did not serve within ${timeoutMs} ms after ${when}: ${seen}${causes}`
          : `${nodeWordOf(this.#plan)} ${ended.node} ended while ${who} started: ${describeExit(ended)}`,
      );
      if (phase === 'final') this.#readFromTheRest(modes);
      else this.#stop();
    };
    const isHopeless = (): boolean => phase === 'start' && world.exits().length > 0;
    awaitServing(world, nodes, timeoutMs, done, isHopeless, nodeWordOf(this.#plan));
  }

  /** The nodes of a test file that serve get the final reads, so that a node that stays down hides no loss. */
  #readFromTheRest(modes: Modes): void {
    this.#clientNodes = this.#clientNodes.filter((node) => isServingMode(modes.get(node)));
    if (this.#workload.system.library === undefined || this.#clientNodes.length === 0) {
      this.#stop();
      return;
    }
    this.#run.progress?.stop();
    this.#phase('final');
    this.#closeRunners(this.#runners, () =>
      this.#world.schedule(this.#plan.final.quietMs ?? 0, () => this.#catchUp([])),
    );
  }

  /** The servers of each attempt. A client library talks to one node, so it tries them in turn, from the leader on. */
  #setupServers(modes: Modes): readonly (readonly number[])[] {
    const nodes = this.#clientNodes;
    if (this.#workload.system.library === undefined) return Array(SETUP_ATTEMPTS).fill(nodes);
    const first = Math.max(
      0,
      nodes.findIndex((node) => modes.get(node) === 'leader'),
    );
    const length = Math.max(SETUP_ATTEMPTS, 2 * nodes.length + 1);
    return Array.from({ length }, (_, turn) => [nodes[(first + turn) % nodes.length] as number]);
  }

  #setup(attempt: number, modes: Modes): void {
    const attempts = this.#setupServers(modes);
    this.#waitingFor = 'the setup of the workload';
    const label = `setup/${attempt}`;
    const client = this.#world.openClient({
      id: -1,
      servers: attempts[attempt - 1] ?? this.#nodes,
      sessionTimeoutMs: this.#plan.knobs.sessionTimeoutMs,
      label,
      observed: this.#journal?.observer(label),
    });
    const { workload, plan, world } = {
      workload: this.#workload,
      plan: this.#plan,
      world: this.#world,
    };
    function* body(): Program<void> {
      yield { call: 'connected' };
      yield* workload.setup(plan.workloadParams);
      yield* workload.system.close();
    }
    let isDone = false;
    const finish = (error: string | undefined, mayRetry = true): void => {
      if (isDone) return;
      isDone = true;
      timeout.cancel();
      client.drop();
      if (error === undefined) {
        readInitialState(this.#run, this.#clientNodes, () => this.#work());
      } else if (attempt < attempts.length && mayRetry && this.#problems.length === 0) {
        world.schedule(SETUP_RETRY_MS, () => this.#setup(attempt + 1, modes));
      } else {
        this.#unavailableIn('setup', `the setup failed ${attempt} times, last with: ${error}`);
        this.#stop();
      }
    };
    client.run(body(), (outcome) => finish(outcome.ok ? undefined : String(outcome.error)));
    // The same time limit as for other waits, because a setup may have many operations.
    // Another attempt would take as long again.
    const timeout = world.schedule(plan.final.timeoutMs, () => finish('a timeout', false));
  }

  #work(): void {
    this.#phase('workload');
    this.#waitingFor = undefined;
    const { clients, knobs } = this.#plan;
    const startNs = this.#world.nowNs();
    const endNs = startNs + knobs.timeLimitMs * 1e6;
    this.#workloadNs = [startNs, endNs];
    const look = betweenPhases(this.#run, this.#clientNodes);
    this.#nemesis.start((next) =>
      look((finding) => {
        if (finding !== undefined) this.#nemesis.decide(tell(finding).headline);
        this.#hasWaitedForWrite ||= finding !== undefined && isAboutWrite(finding);
        next();
      }),
    );
    this.#run.progress?.start();
    this.#noteModes();
    const { hasSingleLeader = false, failover } = this.#workload.system;
    const ledNs =
      hasSingleLeader || failover?.hasRoles === true
        ? watchLeaders(this.#world, this.#nodes, this.#recorder, hasSingleLeader)
        : undefined;
    if (this.#plan.visitsOldLeaders === true)
      visitOldLeaders(this.#run, this.#nemesis, {
        clientNodes: this.#clientNodes,
        runners: this.#runners,
        ledNs,
      });
    const nemesis = this.#nemesis;
    const isOver = (): boolean => {
      if (nemesis.isDecided) return true;
      const nowNs = nemesis.clock.nowNs();
      // A fault that had to wait for another one, or for a slow client, must still meet operations.
      const lastNs = Math.max(endNs, nemesis.bound.progressNs) + MAX_OVERTIME_MS * 1e6;
      return nowNs >= lastNs || (nowNs >= endNs && !nemesis.hasMore && !nemesis.hasOwedLeft);
    };
    // The clients of a shrunk plan may be done before the failover that loses their writes.
    const heal = (): void => {
      if (nemesis.hasOwedLeft && !isOver()) this.#world.schedule(FAILOVER_POLL_MS, heal);
      else this.#heal();
    };
    let left = clients.length;
    const finish = (): void => {
      if (--left === 0) heal();
    };
    if (left === 0) {
      this.#world.schedule(knobs.timeLimitMs, heal);
      return;
    }
    for (const [index, client] of clients.entries()) {
      const runner = new ClientRunner(this.#run, {
        id: client.id,
        servers: client.node === undefined ? this.#clientNodes : [client.node],
        startNs,
        firstProcess: index,
        pace: paceOf(this.#world, nemesis, () => this.#isHealing, this.#run.progress !== undefined),
      });
      this.#runners.push(runner);
      runner.work(client.ops, isOver, finish);
    }
  }

  /** Records the mode that each server reports, if the plan asks for it. */
  #noteModes(): void {
    const { modesEveryMs } = this.#plan;
    if (modesEveryMs === undefined || this.#isHealing) return;
    probeModes(this.#world, this.#nodes, (modes) => {
      if (this.#isHealing) return;
      const value = Object.fromEntries(modes);
      this.#recorder.add({ process: 'nemesis', type: 'info', f: 'modes', value });
      this.#world.schedule(modesEveryMs, () => this.#noteModes());
    });
  }

  #heal(): void {
    this.#isHealing = true;
    this.#workloadNs[1] = this.#world.nowNs();
    this.#phase('heal');
    this.#nemesis.healAll(() => this.#restartEnded(() => this.#settle()));
  }

  /** Servers that ended by themselves are started again: their data must still be there. */
  #restartEnded(next: () => void): void {
    let left = this.#nodes.length;
    const finish = (): void => {
      if (--left === 0) next();
    };
    for (const node of this.#nodes) {
      this.#world.probe({ probe: 'process', node }, (result) => {
        if (result.probe !== 'process' || result.state !== 'dead') finish();
        else this.#world.inject({ action: 'start', node }, finish);
      });
    }
  }

  #settle(): void {
    this.#phase('settle');
    const { settleMs, missing } = this.#plan.final;
    const others = this.#nodes.filter((node) => node !== missing);
    const settle = (): void => {
      this.#world.schedule(settleMs, () =>
        this.#awaitServing('final', () => this.#recover(), others),
      );
    };
    if (missing === undefined) settle();
    else this.#nemesis.killLast(missing, settle);
  }

  /** Every server is back before the last reads. */
  #complete(next: () => void): void {
    if (this.#plan.final.missing === undefined) next();
    else this.#nemesis.healAll(() => this.#awaitServing('final', next));
  }

  /**
   * The same clients are served again: they go on with their plans, for a second at least, and until every
   * owed kind of operation has succeeded once more and all nodes make progress, or the time for it is over.
   */
  #recover(): void {
    this.#phase('recovery');
    const startNs = this.#world.nowNs();
    const startIndex = this.#recorder.entries.length;
    const planned = new Set(this.#plan.clients.flatMap(({ ops }) => ops.map(({ f }) => f)));
    const { system } = this.#workload;
    // A kind that has never succeeded may be a mistake in its description.
    const isOwed = (f: string): boolean =>
      planned.has(f) && (system.mayBeMisdescribed !== true || this.#recorder.hasSucceeded(f, 0));
    const owedKinds = requiredKinds(this.#workload, this.#plan).filter(isOwed);
    const { sessionTimeoutMs } = this.#plan.knobs;
    const maxMs = Math.max(MAX_RECOVERY_MS, RECOVERY_TIMEOUTS * sessionTimeoutMs);
    const { progress } = this.#run;
    const resume = progress && this.#nemesis.clock.stop('answers after the last heal');
    const elapsedMs = (): number => (this.#world.nowNs() - startNs) / 1e6;
    const mayWait = (): boolean => progress?.isBroken === false && elapsedMs() < progress.waitMs;
    const isPending = (): boolean => mayWait() && progress?.isPending(startNs) === true;
    const isOver = (): boolean => {
      if (elapsedMs() < MIN_RECOVERY_MS || isPending()) return false;
      if (progress?.isBroken === true) return true;
      const lacking = owedKinds.filter((f) => !this.#recorder.hasSucceeded(f, startIndex));
      if (mayWait() && progress?.lacksAnswers(startNs, lacking) === true) return false;
      return elapsedMs() >= maxMs || lacking.length === 0;
    };
    const finish = (): void => {
      // A call may be open when the clients have no operations left.
      if (isPending()) return void this.#world.schedule(PENDING_POLL_MS, finish);
      resume?.();
      progress?.stop();
      this.#phase('final');
      const { quietMs = 0, crashes = 0 } = this.#plan.final;
      const [crashing, closing] = [this.#runners.splice(0, crashes), this.#runners.splice(0)];
      this.#complete(() =>
        this.#closeRunners(closing, () =>
          this.#crashRunners(crashing, () => this.#world.schedule(quietMs, () => this.#catchUp())),
        ),
      );
    };
    let left = this.#runners.length;
    if (left === 0) finish();
    for (const [index, runner] of this.#runners.entries()) {
      runner.work(this.#plan.clients[index]?.ops ?? [], isOver, () => {
        if (--left === 0) finish();
      });
    }
  }

  #closeRunners(runners: readonly ClientRunner[], next: () => void): void {
    let left = runners.length;
    if (left === 0) next();
    // Of a described system, the end of a client may be described wrongly.
    const isOwed = this.#workload.system.mayBeMisdescribed !== true;
    const timeoutMs = isOwed ? this.#plan.final.timeoutMs : CLOSE_TIMEOUT_MS;
    for (const runner of runners) {
      runner.close(timeoutMs, (isAnswered) => {
        if (!isAnswered && isOwed) {
          const waited = `was not answered within ${timeoutMs} ms after the heal`;
          this.#unavailableIn(
            'final',
            `the last request of client ${runner.id}, to end its session, ${waited}`,
          );
        }
        if (--left === 0) next();
      });
    }
  }

  /** Nothing happens afterwards until the sessions must have expired. */
  #crashRunners(runners: readonly ClientRunner[], next: () => void): void {
    const [first, ...others] = runners;
    const { cluster, knobs } = this.#plan;
    if (first === undefined) {
      next();
      return;
    }
    first.crash();
    const lastMs = 2 * knobs.sessionTimeoutMs + MIN_RECOVERY_MS;
    if (others.length === 0) this.#world.schedule(lastMs, next);
    else this.#world.schedule(2 * cluster.tickTimeMs, () => this.#crashRunners(others, next));
  }

  /**
   * A session timeout that is too short or too long for most systems, so that they have to grant another one. On real servers a
   * session with a short one might end while the host is busy.
   */
  #extremeTimeoutMs(sid: number): number | undefined {
    if (this.#world.name !== 'simulation' || this.#journal === undefined) return undefined;
    return this.#plan.cluster.tickTimeMs * (sid % 2 === 0 ? 100 : 1.5);
  }

  #catchUp(survivors = this.#world.disks?.survivorsOfErrors() ?? []): void {
    const settles = this.#workload.catchUp?.isUntilAccepted === true;
    this.#waitingFor = settles ? 'the system to settle' : 'the replicas to agree';
    awaitCatchUp(this.#run, this.#clientNodes, this.#hasWaitedForWrite, () => {
      this.#waitingFor = undefined;
      const [node, ...others] = survivors;
      if (node === undefined) this.#runFinals();
      else this.#restartSurvivor(node, () => this.#catchUp(others));
    });
  }

  /**
   * A node that has ignored a disk error would answer the final reads from its memory. An earlier restart would hide a node
   * that never serves again after the error.
   */
  #restartSurvivor(node: number, next: () => void): void {
    const inject = (action: 'kill' | 'start', done: () => void): void => {
      if (this.#isFinished) return;
      this.#world.inject({ action, node }, (error) => {
        if (error === undefined) return done();
        this.#problem(
          `${nodeWordOf(this.#plan)} ${node} could not be restarted after its disk error: ${error}`,
        );
        this.#stop();
      });
    };
    this.#noteDisk({ node, event: 'restarted' });
    inject('kill', () => inject('start', () => this.#awaitServing('final', next)));
  }

  #runFinals(): void {
    const finals = new FinalOperations({
      run: this.#run,
      nodes: this.#clientNodes,
      succeeded: this.#succeeded,
      sessionTimeoutMs: (node) => this.#extremeTimeoutMs(node),
      hasFailed: () => this.#unavailable.length + this.#problems.length > 0,
      unavailable: (message, time) => this.#unavailable.push({ phase: 'final', message, time }),
    });
    const quietMs = QUIET_TICKS * this.#plan.cluster.tickTimeMs;
    runFinals(
      this.#run,
      (done) => finals.runRound(done),
      () => this.#world.schedule(quietMs, () => this.#drill()),
    );
  }

  #drill(): void {
    const { operator } = this.#world;
    const drill = this.#workload.system.drill?.(this.#plan);
    if (operator === undefined || drill === undefined) {
      this.#stop();
      return;
    }
    this.#phase(drill.name);
    const wires = this.#world.wires?.();
    this.#beforeDrill = {
      files: new Map(this.#nodes.map((node) => [node, operator.files(node)])),
      ...(wires && { wires: { ...wires, events: [...wires.events] } }),
    };
    drill.run(this.#world, (problem) => {
      if (problem !== undefined) {
        const [message, time] = [`the ${drill.name} failed: ${problem}`, this.#world.nowNs()];
        this.#unavailable.push({
          phase: 'final',
          message,
          time,
          property: drill.property ?? 'Recovery from disk broken',
        });
      }
      this.#stop();
    });
  }

  #stop(cause: Pick<Recording, 'isInterrupted'> = {}): void {
    if (this.#isFinished) return;
    const world = this.#world;
    const durationNs = world.nowNs();
    // A stall may have ended the last wait just now.
    if (this.#isHealing) this.#takeLag();
    const broken = world.broken?.();
    if (broken !== undefined) this.#problem(broken);
    this.#isFinished = true;
    world.stop((files, error) => {
      if (error !== undefined) this.#problems.push(`the world could not be stopped well: ${error}`);
      const wires = world.wires?.();
      const [serviceEnds = [], serviceLogs] = [world.used?.ends(), world.used?.logs];
      this.#done({
        ...cause,
        isSimulated: world.name === 'simulation',
        ...(wires === undefined ? {} : { wires }),
        history: this.#recorder.entries,
        ...(this.#journal === undefined ? {} : { sessions: this.#journal.records }),
        events: this.#events,
        files,
        faults: this.#nemesis.records,
        unavailable: this.#unavailable,
        exits: world.exits().map((exit) => {
          const excuse = this.#nemesis.failedStarts?.excuses.get(exit);
          return excuse === undefined ? exit : { ...exit, excuse };
        }),
        ...(serviceEnds.length > 0 && { serviceEnds }),
        ...(serviceLogs?.size ? { serviceLogs } : {}),
        logRecords: world.logRecords,
        logs: new Map(this.#nodes.map((sid) => [sid, world.logs(sid)] as const)),
        ...(world.output === undefined ? {} : { output: world.output.lines() }),
        ...(this.#wholeOutput === undefined ? {} : { wholeOutput: this.#wholeOutput }),
        problems: this.#problems,
        maxLagMs: this.#maxLagMs,
        ...(this.#finalLagMs > 0 && { finalLagMs: this.#finalLagMs }),
        workloadNs: this.#workloadNs,
        durationNs,
        ...this.#beforeDrill,
      });
    });
  }
}

const isServingMode = (mode: string | undefined): boolean =>
  mode !== 'not-serving' && mode !== 'unreachable';
