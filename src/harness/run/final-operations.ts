/** Runs the final operations of a workload on each node in turn, after the last heal. */
import { nodeWordOf } from '../../base/node-word.ts';
import { FINAL_CLIENT_ID } from '../../checker/report.ts';
import { type Ending, isRefusal } from '../history/outcome.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { ClientRunner, type RunContext } from './client-runner.ts';

const ATTEMPTS = 8;
const RETRY_MS = 500;
const CLOSE_TIMEOUT_MS = 3000;

interface Site {
  readonly run: RunContext;
  readonly nodes: readonly number[];
  /** The kinds of operations that have succeeded in this run so far. */
  readonly succeeded: ReadonlySet<string>;
  sessionTimeoutMs(node: number): number | undefined;
  /** True if the run cannot pass any more, so that a long wait is useless. */
  hasFailed(): boolean;
  unavailable(message: string, time: number): void;
}

interface Failure {
  readonly op: PlanOperation;
  readonly node: number;
  readonly error: string;
  readonly time: number;
}

export class FinalOperations {
  readonly #site: Site;
  readonly #failures: Failure[] = [];

  constructor(site: Site) {
    this.#site = site;
  }

  /** Calls back with false if an operation failed, or if the run had already failed in another way. */
  runRound(done: (isAnswered: boolean) => void, index: number = 0): void {
    const { run, nodes, sessionTimeoutMs } = this.#site;
    const node = nodes[index];
    if (node === undefined) {
      for (const failure of this.#failures) this.#report(failure);
      done(!this.#site.hasFailed());
      return;
    }
    const runner = new ClientRunner(run, {
      id: FINAL_CLIENT_ID + node,
      servers: [node],
      startNs: run.world.nowNs(),
      firstProcess: run.recorder.newProcess(),
      sessionTimeoutMs: sessionTimeoutMs(node),
    });
    const ops = run.workload.final?.(run.plan.workloadParams) ?? [];
    this.#runAll(runner, ops, 0, node, () =>
      runner.close(CLOSE_TIMEOUT_MS, () => this.runRound(done, index + 1)),
    );
  }

  #runAll(
    runner: ClientRunner,
    ops: readonly PlanOperation[],
    index: number,
    node: number,
    done: () => void,
  ): void {
    const op = ops[index];
    if (op === undefined) {
      done();
      return;
    }
    const { plan, world, workload, progress } = this.#site.run;
    const next = (): void => this.#runAll(runner, ops, index + 1, node, done);
    const mayBeSilent = workload.system.kindOf?.(node, plan.cluster.nodes)?.progress === false;
    // A node may be called here for the first time since its last start. It gets the limit of progress too.
    const untilNs = world.nowNs() + (plan.knobs.progressMs ?? 0) * 1e6;
    const mayWait = (ending: Ending): boolean =>
      world.nowNs() < untilNs &&
      progress?.isBroken === false &&
      this.#failures.length === 0 &&
      !this.#site.hasFailed() &&
      !(isRefusal(ending) || mayBeSilent);
    const attempt = (count: number): void =>
      runner.runOne({ ...op, id: `${op.id}@${node}` }, (ending) => {
        if (ending.type === 'ok') next();
        else if (count < ATTEMPTS || mayWait(ending))
          world.schedule(RETRY_MS, () => attempt(count + 1));
        else if (workload.mayRefuseFinal === true && (isRefusal(ending) || mayBeSilent)) next();
        else {
          const error = ending.error ?? ending.type;
          // An error thrown by a program does not concern the server. It was recorded as a problem already.
          if (ending.problem === undefined)
            this.#failures.push({ op, node, error, time: world.nowNs() });
          done();
        }
      });
    attempt(1);
  }

  /** An operation that has never worked on any node shows a mistake in the test, such as a misspelt query. */
  #report({ op: { f, key }, node, error, time }: Failure): void {
    const { run, succeeded, unavailable } = this.#site;
    const name = `${f}${key === undefined ? '' : ` ${key}`}`;
    const advice =
      error === 'timeout' ? 'If it needs longer, set `timeoutMs`' : 'Check it for a mistake';
    if (!succeeded.has(f) && run.workload.system.mayBeMisdescribed === true)
      run.problem(
        `the final operation ${name} has never succeeded on any node: ${error}. ${advice}`,
      );
    else
      unavailable(
        `the operation ${name} did not succeed on ${nodeWordOf(run.plan)} ${node} after the heal: ${error}`,
        time,
      );
  }
}
