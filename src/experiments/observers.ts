/** What servers without a vote decide, and what they cost. */
import { zk } from '../client/core/zk.ts';
import type { Ensemble, Script } from './ensemble.ts';
import { type Experiment, simulated } from './experiment.ts';
import { costOf, type Measurement, type Readings } from './measurements.ts';
import type { Observations } from './observations.ts';

const VOTERS = 3;

/** Three voters and two observers: with all servers counted, other sets of servers would be a majority. */
function* votes(ensemble: Ensemble, see: Observations): Script<void> {
  const [one = 1, two = 2, three = 3, ...observers] = ensemble.nodes;
  const sinceMs = ensemble.nowMs();
  const client = ensemble.client();
  yield* client.ask(zk.create('/v'));
  for (const node of observers) yield* ensemble.inject({ action: 'kill', node });
  yield* ensemble.inject({ action: 'kill', node: one });
  yield* ensemble.sleep(4 * ensemble.syncLimitMs);
  const rest = ensemble.client([two, three]);
  const without = yield* rest.attempt(zk.setData('/v', 'two voters'), ensemble.sessionTimeoutMs);
  see.stated('two of three voters elect a leader and write, without any observer', without.ok);

  for (const node of observers) yield* ensemble.inject({ action: 'start', node });
  yield* ensemble.serving([two, three, ...observers]);
  yield* ensemble.inject({ action: 'kill', node: two });
  yield* ensemble.sleep(4 * ensemble.syncLimitMs);
  const last = ensemble.client([three, ...observers]);
  const write = yield* last.attempt(zk.setData('/v', 'one voter'), ensemble.sessionTimeoutMs);
  see.stated('one of three voters cannot write, although two observers are with it', !write.ok);

  for (const { event } of ensemble.events) {
    if (event.act !== 'LeaderEstablished') continue;
    const isByVoters = event.args.quorum.every((sid) => sid <= VOTERS);
    see.stated('only voters establish a leader', isByVoters);
  }
  for (const { event } of ensemble.reported('ProposalCommitted', sinceMs)) {
    if (event.act !== 'ProposalCommitted') continue;
    see.stated(
      'only voters acknowledge a write',
      event.args.acks.every((sid) => sid <= VOTERS),
    );
  }
}

export const observerExperiments: readonly Experiment[] = [
  {
    claim: 'Z8',
    title: 'elections and writes with and without the observers',
    worlds: simulated,
    nodes: VOTERS + 2,
    cluster: { observers: 2 },
    script: votes,
    without: {
      title: 'observers have a vote',
      file: 'src/server/core/quorum/quorum-verifier.ts',
      find: ".filter((server) => server.role === 'participant')",
      replace: '',
    },
  },
];

function* writeAndRead(ensemble: Ensemble): Script<Readings> {
  const leader = yield* ensemble.serving();
  yield* ensemble.client([leader]).ask(zk.create('/o'));
  const write = yield* costOf(ensemble, leader, () => zk.setData('/o', 'x'));
  const newest = ensemble.nodes.at(-1) ?? leader;
  const read = yield* costOf(ensemble, newest, () => zk.getData('/o'));
  return {
    'messages of a write': write.messages,
    'acknowledgements of a write': write.acknowledgements,
    'messages of a read from the newest server': read.messages,
  };
}

function observersCost(readings: ReadonlyMap<number, Readings>, see: Observations): void {
  for (const [size, own] of readings) {
    const smaller = readings.get(size - 1);
    if (smaller === undefined) continue;
    const difference = (name: string): number => (own[name] ?? 0) - (smaller[name] ?? 0);
    const messages = difference('messages of a write');
    see.stated('an observer more costs a write nothing', messages === 0);
    see.onlyIf('it costs the leader one message', messages === 1);
    const isNotAwaited = difference('acknowledgements of a write') === 0;
    see.onlyIf('a write waits for no more servers', isNotAwaited);
    // The request and its reply.
    const isAnswered = own['messages of a read from the newest server'] === 2;
    see.onlyIf('an observer answers a read alone', isAnswered);
  }
}

export const observerMeasurements: readonly Measurement[] = [
  {
    claim: 'Z9',
    title: 'what each observer costs a write, and who answers its reads',
    sizes: [VOTERS, VOTERS + 1, VOTERS + 2, VOTERS + 3],
    voters: VOTERS,
    script: writeAndRead,
    conclude: observersCost,
  },
];
