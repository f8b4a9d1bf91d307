/** Behaviours of the Paxos models as schedules of ZAB. After each step of Paxos, the state of ZAB must map to that of Paxos. */
import { assert } from '../../src/base/assert.ts';
import { allowedSteps, isAllowed, type ModelStep } from '../kernel/behaviour.ts';
import { showStep } from '../kernel/explain.ts';
import { mutate, type Spec } from '../kernel/model.ts';
import { actionNamed } from '../kernel/step.ts';
import { equal, range } from '../kernel/value.ts';
import { duel } from '../models/paxos/duel.ts';
import { type PaxosState, paxos } from '../models/paxos/paxos.ts';
import type { Sid, State } from '../models/zab/system-state.ts';
import { ACCEPTORS, Ballots, PROPOSERS } from './ballots.ts';
import { counterexamples } from './counterexamples.ts';
import { startOf } from './grain.ts';
import type { Schedule } from './scopes.ts';

/** The server for a name such as `a2`, `p1` or `v1`. A value belongs to the proposer that has it as its history. */
function serverFor(name: unknown): Sid {
  const [kind, number] = String(name);
  return (kind === 'a' ? ACCEPTORS : PROPOSERS)[Number(number) - 1] as Sid;
}

const PHASES = {
  idle: 'none',
  preparing: 'acknowledgement',
  proposing: 'synchronization',
  done: 'broadcast',
} as const;

/** The model checker's livelock, with so many laps of its loop. Then the proposer that is ahead is left alone, and wins. */
export function duelSchedule(laps: number): Schedule {
  const spec = duel.define(duel.scope);
  const { lead, loop } = counterexamples.duel;
  const p = loop.findLast(({ action }) => action === 'begin')?.params.p;
  const win = ['a1', 'a2'].map((a) => ({ action: 'accept', params: { p, a } }));
  const wanted = [...lead, ...range(laps).flatMap(() => loop), ...win];
  const steps = allowedSteps(spec, startOf(spec), wanted);
  assert(steps.length === wanted.length, 'the model allows the duel');
  const ballots = new Ballots();
  for (const { action, params, after } of steps) {
    const [proposer, acceptor] = [serverFor(params.p), serverFor(params.a)];
    if (action === 'begin') ballots.begin(proposer);
    else if (action === 'accept') {
      ballots.askForVote(proposer, acceptor);
      ballots.hearVote(proposer, acceptor);
    } else {
      ballots.askForPromise(proposer, acceptor);
      ballots.hearPromises(proposer);
    }
    const { servers } = ballots.state;
    const isSame =
      Object.entries(after.acceptors).every(([a, { promised, vote }]) => {
        const { acceptedEpoch, currentEpoch } = servers[serverFor(a)];
        return acceptedEpoch === promised && currentEpoch === (vote?.ballot ?? 0);
      }) &&
      Object.entries(after.proposers).every(([name, { phase, ballot }]) => {
        const server = servers[serverFor(name)];
        return server.phase === PHASES[phase] && server.epoch === ballot;
      });
    assert(isSame, 'ZAB takes each step of the duel', { action, params });
    ballots.note(noteOf({ action, params }));
  }
  return ballots.schedule;
}

/** Epoch 1 made the histories, so ballot 0 is epoch 2. */
const FIRST_EPOCH = 2;

export function paxosMutantSpec(mutant: string): {
  right: Spec<PaxosState>;
  wrong: Spec<PaxosState>;
} {
  const right = paxos.define({
    ...paxos.scope,
    ...paxos.define(paxos.scope).mutants?.[mutant]?.scope,
  });
  return { right, wrong: mutate(right, mutant) };
}

/** The counterexample of a mutant, up to the step that the servers are asked for and must not take. */
export function paxosMutantSchedule(mutant: string): Schedule {
  const { right, wrong } = paxosMutantSpec(mutant);
  const steps = allowedSteps(wrong, startOf(wrong), counterexamples.paxos[mutant] ?? []);
  const ballots = new Ballots({ start: 'twoHistories' });
  let correct = startOf(right);
  for (const step of steps) {
    const { action, params, after } = step;
    askFor(step, step.before, steps, ballots);
    if (isAllowed(right, correct, step)) correct = actionNamed(right, action).next(correct, params);
    // So ZAB refuses only what Paxos refuses.
    assert(mapsTo(ballots.state, correct), 'ZAB does what correct Paxos does', { mutant, action });
    if (!mapsTo(ballots.state, after)) {
      ballots.note(
        `${noteOf(step)} must not end as in the mutant: ${right.mutants?.[mutant]?.about}`,
      );
      return ballots.schedule;
    }
    ballots.note(noteOf(step));
  }
  throw new Error(`The model of ZAB follows the mutant “${mutant}” of Paxos to its end.`);
}

function askFor(
  { action, params }: ModelStep,
  before: PaxosState,
  all: readonly ModelStep[],
  ballots: Ballots,
): void {
  const { ballot, value } = (params.m ?? params) as {
    readonly ballot: number;
    readonly value?: string;
  };
  const proposers = all
    .filter((step) => step.action === 'propose' && step.params.ballot === ballot)
    .map((step) => serverFor(step.params.value));
  const [first] = proposers as [Sid];
  if (!before.prepares.some((m) => m.ballot === ballot))
    for (const proposer of proposers) ballots.begin(proposer);
  if (action === 'promise') ballots.askForPromise(first, serverFor(params.a));
  if (action === 'accept') ballots.askForVote(serverFor(value), serverFor(params.a));
  if (action !== 'propose') return;
  // A second proposer in one ballot has to ask for the promises itself.
  for (const m of serverFor(value) === first ? [] : before.promises)
    if (m.ballot === ballot) ballots.askForPromise(serverFor(value), serverFor(m.by));
  ballots.hearPromises(serverFor(value));
}

function mapsTo({ servers, leaders }: State, { acceptors, proposals }: PaxosState): boolean {
  const led = Object.entries(leaders).flatMap(([epoch, sids]) =>
    Number(epoch) < FIRST_EPOCH ? [] : sids.map((sid) => [Number(epoch) - FIRST_EPOCH, sid]),
  );
  return (
    equal(
      led,
      proposals.map(({ ballot, value }) => [ballot, serverFor(value)]),
    ) &&
    Object.entries(acceptors).every(([a, acceptor]) => {
      const { acceptedEpoch, currentEpoch, log } = servers[serverFor(a)];
      const vote = { ballot: currentEpoch - FIRST_EPOCH, value: `v${log.length}` };
      return equal(acceptor, {
        promised: acceptedEpoch - FIRST_EPOCH,
        vote: vote.ballot < 0 ? null : vote,
      });
    })
  );
}

/** Names the servers in place of acceptors and proposers, as the other steps do. */
function noteOf({ action, params: { m, ...params } }: ModelStep): string {
  const { type: _, ...fields } = { ...params, ...(m as object | undefined) } as ModelStep['params'];
  return `Paxos: ${showStep(action, fields).replaceAll(/\b[ap]\d\b/g, serverFor)}`;
}
