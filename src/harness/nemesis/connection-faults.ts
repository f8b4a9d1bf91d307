/** The faults that disturb connections while both ends live. Nodes and services share this table. */
import type { Prng } from '../../base/prng.ts';
import type { BreakOrder, Side } from '../interfaces/breaks.ts';
import type { FaultKind, FaultParams } from '../interfaces/fault-kind.ts';

interface Disturbance extends Pick<FaultKind, 'manner' | 'needsPhase' | 'needsCallLimit'> {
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
    effect: 'deliver requests, and a reset takes the place of their replies',
    word: 'reset',
    manner: 'breaks',
    percents: PERCENTS,
  },
  close: {
    effect: 'are closed in good order',
    word: 'closed',
    manner: 'breaks',
    percents: [100, 30, 10],
    needsPhase: true,
  },
  truncate: {
    effect: 'end after any byte of a message',
    word: 'ended inside a message',
    manner: 'breaks',
    percents: [50, 20, 10],
    needsPhase: true,
  },
  fragment: {
    effect: 'deliver their bytes in small pieces',
    word: 'split into pieces',
    needsPhase: true,
  },
  'half-open': {
    effect: 'go silent while new ones work, and are reset at the heal',
    word: 'silenced',
    manner: 'silences',
    needsPhase: true,
  },
  'late-reply': {
    effect: 'keep a reply back until its caller gives up and sends the next request',
    word: 'kept waiting for a reply',
    manner: 'delays',
    percents: PERCENTS,
    needsPhase: true,
  },
  blackhole: {
    effect: 'go silent for good at one of their messages, while new ones work',
    word: 'silenced for good',
    manner: 'breaks',
    messages: [1, 2, 3, 4, 8, 8, 8],
    needsPhase: true,
    needsCallLimit: true,
  },
};

/** The members that the kinds of nodes and of services have in common, and their drawn parameters. */
export function disturbing(how: BreakOrder['how']): Pick<
  FaultKind,
  'manner' | 'needsPhase' | 'needsCallLimit' | 'allowed'
> & {
  params(prng: Prng): FaultParams;
} {
  const { effect: _, word: __, percents, messages, ...drawing } = disturbances[how];
  return {
    ...drawing,
    allowed: {
      ...(percents && { percent: { least: 1, most: 100 } }),
      ...(messages && { message: { least: 1, most: 100 } }),
    },
    params: (prng) => ({
      ...(percents && { percent: prng.pick(percents) }),
      ...(messages && { message: prng.pick(messages) }),
    }),
  };
}

export function orderOf(
  how: BreakOrder['how'],
  { percent = 100, message }: FaultParams,
): BreakOrder {
  return {
    how,
    percent: Number(percent),
    ...(message !== undefined && { message: Number(message) }),
  };
}

function ofNodes(how: BreakOrder['how']): FaultKind {
  const { params: drawParams, allowed, ...common } = disturbing(how);
  const { effect, word } = disturbances[how];
  return {
    ...common,
    name: how,
    title: `the connections of one server with its clients and peers ${effect}`,
    family: 'connection',
    lane: 'connection',
    needs: ['break'],
    settings: { breaksConnections: 1 },
    optional: { with: 'all' },
    allowed: { ...allowed, with: ['clients', 'peers', 'all'] },
    minNodes: 1,
    isSpecial: true,
    isOfTestFiles: true,
    maxHoldMs: 1500,
    draw: (prng) => ({
      target: { pick: prng.pick(['leader', 'any'] as const) },
      params: drawParams(prng),
    }),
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
