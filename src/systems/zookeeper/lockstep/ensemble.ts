/** The servers of a behaviour as the harness sees them, in any world: their events, their dials, and the packets between them. */
import { names } from '../../../../spec/kernel/value.ts';
import type { Sid } from '../../../../spec/models/zab/system-state.ts';
import { nothing, type ServerView, type View } from '../../../../spec/schedule/view.ts';
import { required } from '../../../base/assert.ts';
import type { HeldDial, HeldNetwork } from '../../../harness/interfaces/held-network.ts';
import type { ServerExit, World } from '../../../harness/interfaces/world.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { STEP_POLL_MS } from '../../../harness/run/follow-steps.ts';
import { collectExits } from '../../../harness/world/shared/listeners.ts';
import type { ProtocolEvent, ProtocolState } from '../../../wire/protocol-event.ts';
import { CoreWorld } from './core-world.ts';
import { Electorate } from './electorate.ts';
import type { HeldCore } from './held-core.ts';
import type { Channel, LearnerLink } from './learner-link.ts';
import { zxidText } from './packet-queue.ts';
import { Refusal } from './refusal.ts';

/** Work that yields to let time pass. */
export type Waiting<Result = void> = Generator<undefined, Result>;

export interface Member {
  readonly sid: Sid;
  readonly node: number;
  /** Absent on real servers. */
  readonly core: HeldCore | undefined;
  /** False for a server of Apache's. Only its messages are compared. */
  readonly isTraced: boolean;
  /** The events since the step began. */
  events: ProtocolEvent[];
  /** Its state at its last tick. Other events come in the middle of a turn. */
  state: ProtocolState | undefined;
  isUp: boolean;
  electorate: Electorate;
  /** Its last dial of a leader. */
  dial?: HeldDial;
}

export class Ensemble {
  readonly plan: Plan;
  readonly world: World;
  readonly network: HeldNetwork;
  readonly members: readonly Member[];
  /** The servers that have ended by themselves so far. */
  readonly exits: readonly ServerExit[];
  /** The connections that have an open end, the oldest first. */
  links: LearnerLink[] = [];
  /** So often a wait looks at the servers. Counting looks, and not time, leaves out the time in which the harness stood still. */
  readonly patience: number;

  constructor(plan: Plan, world: World, isTraced: (node: number) => boolean) {
    const { machines } = world;
    const held = 'held' in machines ? machines.held : undefined;
    this.plan = plan;
    this.world = world;
    this.network = required(held, 'the network that holds the messages');
    this.exits = collectExits(world);
    const cores = world instanceof CoreWorld ? world : undefined;
    this.patience = cores === undefined ? plan.knobs.operationTimeoutMs / STEP_POLL_MS : 0;
    this.members = names('s', plan.cluster.nodes).map((sid, index): Member => {
      const node = index + 1;
      return {
        sid,
        node,
        core: cores?.coreOf(node),
        isTraced: isTraced(node),
        events: [],
        state: undefined,
        isUp: true,
        electorate: new Electorate(node, plan.cluster.nodes, this.network),
      };
    });
    world.on('protocol', (traced) => {
      const event = traced as ProtocolEvent;
      const member = this.members[event.node - 1] as Member;
      member.events.push(event);
      if (event.act === 'ClockTicked') member.state = event.post;
    });
  }

  member(sid: unknown): Member {
    return this.members.find((member) => member.sid === sid) as Member;
  }

  /** Throws a Refusal with the text `missing` if the condition does not come true. A core has to fulfil it at once. */
  *until(isDone: () => boolean, missing: string): Waiting {
    for (let looks = 0; ; looks++) {
      this.collect();
      if (isDone()) return;
      if (looks >= this.patience || this.exits.length > 0) throw new Refusal(missing);
      yield;
    }
  }

  /** Takes the new dials and packets of all servers. */
  collect(): void {
    for (const member of this.members) {
      for (const dial of this.network.takeDials(member.node)) {
        if (dial.port === 'quorum') member.dial = dial;
        else member.electorate.dialled(dial);
      }
    }
    for (const channel of this.#channels) channel.collect();
    this.links = this.links.filter(({ learner, leader }) =>
      [learner, leader].some(({ connection }) => connection.state !== 'closed'),
    );
  }

  /** It leaves out the servers that report no state. */
  view(): View {
    this.collect();
    const channels: Record<string, readonly string[]> = {};
    for (const { from, to, messages } of this.#channels) {
      const name = `${from.sid}→${to.sid}`;
      if (messages.length > 0) channels[name] = [...(channels[name] ?? []), ...messages];
    }
    const traced = this.members.filter(({ isTraced }) => isTraced);
    return { servers: Object.fromEntries(traced.map((one) => [one.sid, viewOf(one)])), channels };
  }

  get #channels(): readonly Channel[] {
    return this.links.flatMap(({ toLeader, toLearner }) => [toLeader, toLearner]);
  }
}

export function hasReported({ events }: Member, act: string): boolean {
  return events.some((event) => event.act === act);
}

function viewOf({ isUp, state }: Member): ServerView {
  if (!isUp || state === undefined) return nothing('down');
  return {
    role: state.role as ServerView['role'],
    acceptedEpoch: String(state.acceptedEpoch),
    currentEpoch: String(state.currentEpoch),
    lastLogged: zxidText(BigInt(state.lastLogged)),
    lastFlushed: zxidText(BigInt(state.lastFlushed)),
    lastApplied: zxidText(BigInt(state.lastApplied)),
  };
}
