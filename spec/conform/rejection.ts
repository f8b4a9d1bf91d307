/** Describes a rejected trace: one sentence, the reasons, and the last events, drawn as a message chart. */
import type { ProtocolEvent } from '../../src/wire/protocol-event.ts';
import { renderChart, show, showStep } from '../kernel/explain.ts';
import type { Arrow } from '../kernel/model.ts';
import type { Sid, State } from '../models/zab/system-state.ts';
import { ChartOf, type EnsembleScope, nodeOf, sidOf } from './ensemble-model.ts';
import type { Observation } from './observation.ts';
import type { Step } from './walk.ts';
import type { Refusal } from './wording.ts';
import { whatHappened, whyNot } from './wording.ts';

/** An accepted event or message, with the steps of the model that explain it. */
export interface Explained<E> {
  readonly event: E;
  readonly steps: readonly Step[];
}

export interface Refused<E> {
  readonly event: E;
  /** One reason for each state of the frontier. */
  readonly refusals: readonly Refusal[];
  /** The last events before it, oldest first. */
  readonly recent: readonly Explained<E>[];
  /** One of the states that refused it. */
  readonly state: State;
}

export interface RejectionText {
  /** Names the server, what it did, and the first reason. */
  readonly sentence: string;
  /** The pieces that add up to the sentence. */
  readonly clauses: readonly string[];
  /** The event or message, all distinct reasons, and the server's state in the model. */
  readonly reasons: readonly string[];
  /** The last events before it and the steps of the model that explain them, oldest first. */
  readonly recent: readonly string[];
  readonly chart: string;
}

/** Describes one event or message. */
interface Describer<E> {
  /** What its server did. */
  readonly words: (event: E) => string;
  readonly node: (event: E) => number;
  readonly act: (event: E) => string;
  readonly name: (event: E) => string;
}

const ofEvents: Describer<ProtocolEvent> = {
  words: whatHappened,
  node: ({ node }) => node,
  act: ({ act }) => act,
  name: ({ act, args, incarnation, n, node }) =>
    `${showStep(act, args)} of server ${node} (event ${n} of its life ${incarnation})`,
};

/** Fields that every message has. */
const ofTheWire: ReadonlySet<string> = new Set([
  ...['connection', 'from', 'link', 'message', 'n', 'time', 'to'],
]);

const ofObservations: Describer<Observation> = {
  words: (one) => {
    const zxid = 'zxid' in one ? ` of ${one.zxid}` : '';
    const epoch = 'epoch' in one ? ` of epoch ${one.epoch}` : '';
    return `server ${one.from} sent ${one.message}${zxid}${epoch} to server ${one.to}`;
  },
  node: ({ from }) => from,
  act: ({ message }) => `${message} seen`,
  name: (one) => {
    const { connection, from, message, n, to } = one;
    const fields = Object.entries(one).filter(([field]) => !ofTheWire.has(field));
    return (
      `${showStep(message, Object.fromEntries(fields))} from server ${from} to ${to} ` +
      `(message ${n} on the wires, connection ${connection})`
    );
  },
};

/** Explains why the model rejected the events of an ensemble, with a chart of the last ones. */
export function describeRejection(rejected: Refused<ProtocolEvent>, scope: EnsembleScope) {
  return describe(rejected, scope, ofEvents);
}

/** As `describeRejection`, for the messages that were observed between servers. */
export function describeWireRejection(rejected: Refused<Observation>, scope: EnsembleScope) {
  return describe(rejected, scope, ofObservations);
}

function describe<E>(
  rejected: Refused<E>,
  scope: EnsembleScope,
  describer: Describer<E>,
): RejectionText {
  const { event, refusals, recent, state } = rejected;
  const reasons = [...new Set(refusals.map(({ reason }) => reason))];
  const [first] = refusals;
  const server = state.servers[sidOf(describer.node(event))];
  const { role, phase, acceptedEpoch, currentEpoch, flushed, applied, log } = server;
  const known = { role, phase, acceptedEpoch, currentEpoch, flushed, applied, log: log.slice(-3) };
  const why =
    first === undefined
      ? [', which nothing explains']
      : whyNot(first, server, describer.act(event));
  const clauses = [describer.words(event), ...why];
  return {
    sentence: clauses.join(''),
    clauses,
    reasons: [
      describer.name(event),
      ...reasons,
      `server ${describer.node(event)} in the model: ${show(known)}`,
    ],
    recent: recent.map((one) => lineOf(one, describer)),
    chart: chartOf(rejected, scope, describer),
  };
}

function lineOf<E>({ event, steps }: Explained<E>, describer: Describer<E>): string {
  const counts = new Map<string, number>();
  for (const { action, params, isSilent } of steps) {
    const by = nodeOf(params.i as Sid);
    const name = by === describer.node(event) ? action : `${action} of ${by}`;
    const shown = isSilent ? `(${name})` : name;
    counts.set(shown, (counts.get(shown) ?? 0) + 1);
  }
  const names = [...counts].map(([name, count]) => (count === 1 ? name : `${name} ×${count}`));
  return `${describer.name(event)}: ${names.length === 0 ? 'a stutter' : names.join(', ')}`;
}

function chartOf<E>(
  { event, recent }: Refused<E>,
  scope: EnsembleScope,
  describer: Describer<E>,
): string {
  const draw = new ChartOf(scope);
  const from = (one: E) => sidOf(describer.node(one));
  const arrows = recent.map(({ event: accepted, steps }): readonly Arrow[] => {
    const drawn = steps.flatMap(({ action, params, before }) => {
      return draw.arrows(action, params, before);
    });
    return drawn.length > 0 ? drawn : [{ from: from(accepted), text: describer.act(accepted) }];
  });
  return renderChart([...arrows, [{ from: from(event), text: `${describer.act(event)} ✗` }]]);
}
