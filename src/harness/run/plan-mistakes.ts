/** Finds mistakes in an edited plan before any server starts. */

import { assert } from '../../base/assert.ts';
import { nearest } from '../../base/nearest.ts';
import { prngStream } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import { backgroundOf, nodeCountOf } from '../interfaces/processes.ts';
import type { Runnable } from '../interfaces/runnable.ts';
import type { Workload } from '../interfaces/workload.ts';
import { requiredKinds } from '../interfaces/workload-goals.ts';
import { faultKindsOf } from '../nemesis/faults.ts';
import type { Plan, PlanOperation } from '../plan/plan.ts';
import { HarnessError } from '../support/harness-error.ts';

export function planMistake(place: string, why: string, near?: string): HarnessError {
  const advice = near === undefined ? 'Correct the plan.' : `Did you mean ${near}?`;
  return new HarnessError('plan-invalid', `The plan has a mistake in ${place}.`, advice, why);
}

/** Throws HarnessError for a step or an operation that cannot begin, an unknown fault, or a node that does not exist. */
export function checkRunnable(plan: Plan, workload: Runnable): void {
  const mistake =
    workload.kind === 'lockstep'
      ? workload.mistakeIn(plan)
      : plan.behaviour && `No model drives the workload ${workload.name}.`;
  if (mistake !== undefined) throw planMistake('its behaviour', mistake);
  checkSearch(plan, workload);
  const planned = plan.background?.join(', ') ?? '';
  const defined = backgroundOf(workload.system).map(({ name }) => name);
  if (planned !== defined.join(', '))
    throw planMistake(
      'its background processes',
      `It has ${planned || 'none'}, but the system has ${defined.join(', ') || 'none'}.`,
    );
  const checkNode = (place: string, node: number | undefined): void => {
    const nodes = nodeCountOf(plan);
    if (node === undefined || (node >= 1 && node <= nodes)) return;
    throw planMistake(place, `There is no node ${node}: the nodes are 1 to ${nodes}.`);
  };
  for (const { id, node, ops, generated } of plan.clients) {
    checkNode(`client ${id}`, node);
    // The checks above have refused the clients of a lockstep run or a search.
    assert(workload.kind === undefined, 'Only a workload has clients.');
    if (generated !== undefined && workload.clients?.generate === undefined)
      throw planMistake(
        `client ${id}`,
        `The workload ${workload.name} needs a list of operations.`,
      );
    for (const operation of ops) checkOperation(operation, id, plan, workload);
  }
  const faultKinds = faultKindsOf(workload.system);
  for (const { id, kind, target, start } of plan.faults) {
    if (!faultKinds.has(kind))
      throw planMistake(
        `fault ${id}`,
        `There is no fault ${JSON.stringify(kind)}.`,
        nearest(kind, [...faultKinds.keys()]),
      );
    if (start.on === 'event') checkNode(`fault ${id}`, start.when.node);
    // The targets of a client's fault are clients.
    if (!('nodes' in target) || faultKinds.get(kind)?.family === 'client') continue;
    for (const node of target.nodes) checkNode(`fault ${id}`, node);
  }
}

function checkSearch({ search, clients, faults }: Plan, workload: Runnable): void {
  const { name } = workload;
  const searches = workload.kind === 'search' ? workload.searches : undefined;
  if ((search ?? searches) === undefined) return;
  const mistake = (why: string, near?: string): HarnessError =>
    planMistake('its search', why, near);
  if (search === undefined) throw mistake(`The workload ${name} needs the property \`search\`.`);
  if (searches?.has(search.name) !== true) {
    const near = nearest(search.name, [...(searches?.keys() ?? [])]);
    throw mistake(`The workload ${name} has no search ${JSON.stringify(search.name)}.`, near);
  }
  if (search.cases !== undefined && search.path !== undefined)
    throw mistake('It has both `cases` and `path`.');
  if (clients.length + faults.length > 0)
    throw mistake('A search cannot run together with clients or faults.');
}

/** Runs the program of the operation up to its first request, which is not sent. */
function checkOperation(
  operation: PlanOperation,
  client: number,
  plan: Plan,
  workload: Workload,
): void {
  const { id, f } = operation;
  const knownKinds = requiredKinds(workload);
  const isKnown = knownKinds.includes(f);
  // The program of a user may change state of its own before its first request.
  if (isKnown && plan.file !== undefined) return;
  try {
    workload
      .operation(operation, {
        client,
        prng: prngStream(plan.seed, id),
        memory: new Map(),
        lasting: new Map(),
      })
      .next();
  } catch (error) {
    const isMistake =
      error instanceof HarnessError ||
      (plan.file === undefined && workload.system.client.errorOf(error) === undefined);
    if (isMistake)
      throw planMistake(
        `operation ${id} of client ${client}`,
        messageOf(error),
        isKnown ? undefined : nearest(f, knownKinds),
      );
  }
}
