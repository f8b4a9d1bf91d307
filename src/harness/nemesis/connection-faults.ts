/** The faults that disturb connections while both ends live. Nodes and services share this table. */
import type { Prng } from '../../base/prng.ts';
import type { BreakOrder, Side } from '../interfaces/breaks.ts';
import {
  type FaultKind,
  type FaultParams,
  hasCondition,
  type Manner,
} from '../interfaces/fault-kind.ts';

interface Disturbance {
  readonly manner?: Manner;
  readonly needs?: FaultKind['needs'];
  /** It completes "the connections …". */
  readonly effect: string;
  /** For the evidence of a fault. */
  readonly word: string;
  /** The chances of each message that are drawn. Without them it acts on all messages. */
  readonly percents?: readonly number[];
  /** The first lost messages that are drawn. */
  readonly messages?: readonly number[];
}

const PERCENTS = [100, 50, 30];

export const disturbances: Readonly<Record<BreakOrder['how'], Disturbance>> = {
  reset: { effect: 'are reset', word: 'reset', manner: 'breaks', percents: PERCENTS },
  'lose-reply': {
    effect: 'deliver requests, but are reset before the replies arrive',
    word: 'reset',
    manner: 'breaks',
    percents: PERCENTS,
  },
  close: {
    effect: 'are closed gracefully',
    word: 'closed',
    manner: 'breaks',
    percents: [100, 30, 10],
  },
  truncate: {
    effect: 'are closed in the middle of a message',
    word: 'ended inside a message',
    manner: 'breaks',
    percents: [50, 20, 10],
  },
  fragment: {
    effect: 'deliver their bytes in small pieces',
    word: 'split into pieces',
  },
  'half-open': {
    effect: 'stop responding and are reset when the fault ends; new connections work',
    word: 'silenced',
    manner: 'silences',
  },
  'late-reply': {
    effect: 'delay a reply until the caller gives up and sends its next request',
    word: 'kept waiting for a reply',
    manner: 'delays',
    percents: PERCENTS,
  },
  blackhole: {
    effect: 'stop responding forever at some message; new connections work',
    word: 'silenced for good',
    manner: 'breaks',
    messages: [1, 2, 3, 4, 8, 8, 8],
    needs: [{ of: 'call-limit' }],
  },
};

interface Disturbing extends Required<Pick<FaultKind, 'tags' | 'needs' | 'params'>> {
  drawParams(prng: Prng): FaultParams;
}

/** What the kinds for nodes and for services have in common. */
export function disturbing(how: BreakOrder['how']): Disturbing {
  const { manner, needs = [], percents, messages } = disturbances[how];
  return {
    tags: manner === undefined ? [] : [manner],
    needs,
    params: {
      ...(percents && { percent: { least: 1, most: 100 } }),
      ...(messages && { message: { least: 1, most: 100 } }),
    },
    drawParams: (prng) => ({
      ...(percents && { percent: prng.pick(percents) }),
      ...(messages && { message: prng.pick(messages) }),
    }),
  };
}

function orderOf(how: BreakOrder['how'], { percent = 100, message }: FaultParams): BreakOrder {
  return {
    how,
    percent: Number(percent),
    ...(message !== undefined && { message: Number(message) }),
  };
}

function ofNodes(how: BreakOrder['how']): FaultKind {
  const { tags, needs, params: rules, drawParams } = disturbing(how);
  const { effect, word } = disturbances[how];
  return {
    name: how,
    title: `one server's client and peer connections ${effect}`,
    family: 'connection',
    lane: 'connection',
    tags,
    needs: ['break', { of: 'setting', name: 'breaksConnections' }, ...needs],
    params: { ...rules, with: { default: 'all', oneOf: ['clients', 'peers', 'all'] } },
    maxHoldMs: 1500,
    draw: (prng) => ({
      target: { pick: prng.pick(['leader', 'any'] as const) },
      params: drawParams(prng),
    }),
    // The functions of a system's own fault need connections that work. An old leader shows its mistakes only briefly, and only to
    // requests that reach it.
    disturbs: (other, end) => hasCondition(other, 'addresses') || end?.on === 'failover',
    effect({ victims, params }) {
      const { with: side = 'all' } = params;
      const sides = (side === 'all' ? ['clients', 'peers'] : [side]) as readonly Side[];
      return {
        nodes: victims,
        injections: victims.map((node) => ({
          action: 'break',
          node,
          ...orderOf(how, params),
          sides,
        })),
        expectations: victims.map((node) => ({ probe: 'connections', node, state: 'reset', word })),
      };
    },
  };
}

export const connectionFaults: readonly FaultKind[] = (
  Object.keys(disturbances) as BreakOrder['how'][]
).map(ofNodes);
