/** The beginning of a run: the nodes start and form their cluster, and the workload creates its data. */

import { assert } from '../../base/assert.ts';
import { sleep, type Task } from '../../base/task.ts';
import type { Program } from '../../program/program.ts';
import { endSession, usesLibrary } from '../interfaces/client-driver.ts';
import { askedRolesOf } from '../interfaces/roles.ts';
import { asWorkload } from '../interfaces/runnable.ts';
import { failureOf } from '../interfaces/world-error.ts';
import { withinLimit } from '../nemesis/own-steps.ts';
import { type Modes, SERVING_POLL_MS } from '../world/shared/ensemble.ts';
import { withAlignedStarts } from './align-starts.ts';
import { runAndDrop } from './client-runner.ts';
import { type AnyRun, EarlyEnd, type Run } from './run.ts';
import { requireServing } from './serving.ts';

const SETUP_ATTEMPTS = 5;
const SETUP_RETRY_MS = 1000;

/** Records a mistake of the test or the host, and returns the error that ends the run. */
export function cannotBegin(run: AnyRun, problem: string): EarlyEnd {
  run.problem(problem);
  return new EarlyEnd();
}

export function* startNodes(run: AnyRun): Task {
  const { world, workload, nemesis, word, filesFolder } = run;
  const { uses, nodes } = workload.system;
  run.note('phase', 'start');
  if (uses !== undefined && world.services === undefined) {
    const problem = `the ${world.name} world cannot start the services of \`uses\`: leave --connect out`;
    throw cannotBegin(run, problem);
  }
  const externals = asWorkload(workload)?.clients?.services?.();
  const preparation = { actions: nemesis.actions, externals, filesFolder };
  const error = yield* run.waitFor(
    nodes.kind === 'compose' ? 'Compose to build and start its services' : `all ${word}s to serve`,
    failureOf(world.start(preparation)),
  );
  // A start may load code, and no client has run yet.
  run.forgetLag();
  nemesis.supervisor.allLaunched();
  if (error !== undefined) throw cannotBegin(run, `the run cannot begin: ${error}`);
}

/** Returns the modes of the nodes when they all serve for the first time. */
export function* formCluster(run: Run): Task<Modes> {
  function* starting(): Task<Modes> {
    yield* bootstrap(run);
    return yield* requireServing(run, 'start');
  }
  const modes = yield* withAlignedStarts(run, starting());
  run.nemesis.supervisor.allServe();
  return modes;
}

/** Waits until all nodes accept connections, and lets the system form its cluster. */
function* bootstrap(run: Run): Task {
  const { plan, world, workload } = run;
  const { supervisor } = run.nemesis;
  if (askedRolesOf(workload.system)?.bootstrap === undefined || plan.running !== undefined) return;
  function* repeat(): Task {
    const { machines } = world;
    assert('bootstrap' in machines, 'the machines can call bootstrap()', { kind: machines.kind });
    while (!(yield* machines.bootstrap()) && supervisor.finalExit === undefined)
      yield* sleep(world, SERVING_POLL_MS);
  }
  function* attempt(): Task<string | undefined> {
    const failure = yield* failureOf(repeat());
    return failure === undefined ? undefined : `bootstrap() failed: ${failure}`;
  }
  const { timeoutMs } = plan.final;
  const late = (): string =>
    `bootstrap() had not returned ${timeoutMs} ms after the start. It is called when each node accepts connections at one of its \`ports\``;
  const error = yield* run.waitFor('bootstrap()', withinLimit(world, timeoutMs, attempt(), late));
  // If a node cannot start, the wait for service reports that, with the node's output.
  if (error !== undefined && supervisor.finalExit === undefined) throw cannotBegin(run, error);
}

export function* setUp(run: Run, modes: Modes): Task {
  const failure = yield* run.waitFor('the setup of the workload', trySetup(run, modes));
  if (failure === undefined) return;
  run.noteUnavailable('setup', failure);
  throw new EarlyEnd();
}

/** Returns the reason if no attempt succeeds. */
function* trySetup(run: Run, modes: Modes): Task<string | undefined> {
  const { plan, world, workload, journal } = run;
  function* program(): Program<void> {
    yield { call: 'connected' };
    yield* workload.setup?.(plan.workloadParams) ?? [];
    yield* endSession(workload.system);
  }
  const attempts = serversOfAttempts(run, modes);
  let failure = '';
  for (const [index, servers] of attempts.entries()) {
    if (index > 0) yield* sleep(world, SETUP_RETRY_MS);
    const label = `setup/${index + 1}`;
    const { sessionTimeoutMs } = plan.knobs;
    const observed = journal?.observer(label);
    const client = world.connect({ id: -1, servers, sessionTimeoutMs, label, observed });
    // A setup may have many operations, so it gets the time limit of the other long waits.
    const outcome = yield* runAndDrop(world, client, program(), plan.final.timeoutMs);
    if (outcome?.ok === true) return undefined;
    failure = `the setup failed ${index + 1} times, last with: ${outcome ? String(outcome.error) : 'a timeout'}`;
    // After a timeout, another attempt would take as long again.
    if (outcome === undefined || run.hasProblem) break;
  }
  return failure;
}

/** A client library talks to one node, so it tries the nodes in turn, from the leader on. */
function serversOfAttempts(run: Run, modes: Modes): readonly (readonly number[])[] {
  const nodes = run.clientNodes;
  if (!usesLibrary(run.workload.system)) return Array(SETUP_ATTEMPTS).fill(nodes);
  const leader = nodes.findIndex((node) => modes.get(node) === 'leader');
  const first = Math.max(0, leader);
  const length = Math.max(SETUP_ATTEMPTS, 2 * nodes.length + 1);
  return Array.from({ length }, (_, turn) => [nodes[(first + turn) % nodes.length] as number]);
}
