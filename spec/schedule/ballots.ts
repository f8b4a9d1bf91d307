/**
 * The phases of Paxos as steps of ZAB. Of five servers, s1 to s3 are the acceptors, and s4 and s5 the proposers. A proposer counts
 * itself, so it has a quorum of the five exactly if it has a majority of the acceptors. A ballot is an epoch, a promise is the
 * accepted epoch, and a vote is the current epoch with the proposer's history.
 *
 * Each method delivers all messages that ask for its step. Whether the step then happens is up to ZAB.
 */
import { isAllowed } from '../kernel/behaviour.ts';
import type { Params, Spec } from '../kernel/model.ts';
import { isConnected, type Sid } from '../models/zab/system-state.ts';
import { choices, startOf, type TurnState, take } from './grain.ts';
import { type Schedule, type ScheduleScope, type ScheduleStep, specOf } from './scopes.ts';

export const ACCEPTORS: readonly Sid[] = ['s1', 's2', 's3'];
export const PROPOSERS: readonly Sid[] = ['s4', 's5'];

const scope = {
  servers: 5,
  txns: 2,
  epochs: 99,
  crashes: 99,
  timeouts: 999,
  window: 2,
  election: 'any',
};
const SYNCHRONIZATION = ['SyncReceived', 'SnapshotInstalled', 'NewLeaderReceived'];

export class Ballots {
  state: TurnState;
  readonly #setting: ScheduleScope;
  readonly #spec: Spec<TurnState>;
  readonly #steps: ScheduleStep[] = [];

  constructor(setting: Pick<ScheduleScope, 'start'> = {}) {
    this.#setting = { ...setting, scope };
    this.#spec = specOf(this.#setting);
    this.state = startOf(this.#spec);
  }

  get schedule(): Schedule {
    return { ...this.#setting, steps: this.#steps };
  }

  /** The new ballot is the next after the largest that an acceptor has promised. */
  begin(proposer: Sid): void {
    const { servers } = this.state;
    if (servers[proposer].role === 'leading') {
      this.#try('Crash', { i: proposer });
      this.#try('Recovered', { i: proposer, kept: servers[proposer].flushed });
    }
    this.#try('Elected', { i: proposer, leader: proposer });
    const asked = ACCEPTORS.toSorted((a, b) => servers[b].acceptedEpoch - servers[a].acceptedEpoch);
    for (const acceptor of asked.slice(0, 2)) this.#attend(proposer, acceptor);
  }

  /** The answer stays on its way. If the acceptor has promised a larger ballot, the proposer gives up. */
  askForPromise(proposer: Sid, acceptor: Sid): void {
    this.#attend(proposer, acceptor);
    for (const action of ['AcceptedEpochSaved', 'EpochKnown']) this.#try(action, { i: acceptor });
  }

  /** With the promises of a quorum, the proposer proposes its history. */
  hearPromises(proposer: Sid): void {
    for (const j of ACCEPTORS) this.#try('EpochAckReceived', { i: proposer, j });
  }

  askForVote(proposer: Sid, acceptor: Sid): void {
    this.askForPromise(proposer, acceptor);
    this.hearPromises(proposer);
    for (const name of SYNCHRONIZATION) {
      const step = choices(this.#spec, this.state).find(
        ({ action, params }) => action === name && params.i === acceptor,
      );
      if (step !== undefined) this.#try(name, step.params);
    }
  }

  hearVote(proposer: Sid, acceptor: Sid): void {
    this.#try('NewLeaderAckReceived', { i: proposer, j: acceptor });
  }

  /** Adds a remark to the last step. */
  note(text: string): void {
    const last = this.#steps.pop() as ScheduleStep;
    this.#steps.push({ ...last, note: last.note === undefined ? text : `${last.note}. ${text}` });
  }

  /** A server follows one leader at a time, so it leaves the other proposer first. */
  #attend(proposer: Sid, acceptor: Sid): void {
    const { servers } = this.state;
    if (isConnected(servers[acceptor], proposer) && servers[proposer].handlers[acceptor] !== null)
      return;
    this.#try('RoleEnded', { i: acceptor });
    this.#try('Elected', { i: acceptor, leader: proposer });
    this.#try('Connected', { i: acceptor });
    this.#try('FollowerInfoReceived', { i: proposer, j: acceptor });
  }

  #try(action: string, params: Params): void {
    if (!isAllowed(this.#spec, this.state, { action, params })) return;
    this.state = take(this.#spec, this.state, { action, params });
    this.#steps.push({ action, params });
  }
}
