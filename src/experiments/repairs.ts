/**
 * Experiments on the three ways in which the copies of a registry become equal again (claims B4, B5, B6). Each server has
 * only the repair that its claim is about.
 */
import type { Program } from '../program/program.ts';
import { type Repair, repairNames, timingsAt } from '../registry/core/config.ts';
import { leave, lookUp, register, request } from '../systems/registry/system.ts';
import type { Actor, Ensemble, Script } from './ensemble.ts';
import type { Experiment } from './experiment.ts';
import type { Observations } from './observations.ts';

/** A heartbeat is due every ten seconds, so that a cut on real servers is over before a hint expires. */
const SPEED = 3;
const { renewalMs, cacheMs } = timingsAt(SPEED);
const ORDERS = '10.9.0.1:80';
const BILLS = '10.9.0.2:80';
const SAME = 'after a cut all servers list the same';

/** One client for each server. */
const readersOf = (registries: Ensemble): readonly Actor[] =>
  registries.nodes.map((node) => registries.client([node]));

/** For each reader: does its server list the instance? Whole lists are not repaired by reading them. */
function* areListing(readers: readonly Actor[], address: string): Script<readonly boolean[]> {
  const found: boolean[] = [];
  for (const reader of readers) {
    const { body } = yield* reader.ask(request('GET', '/eureka/v2/apps'));
    found.push(body.includes(`"instanceId":"${address}"`));
  }
  return found;
}

const isEach = (found: readonly boolean[]): boolean => found.every((is) => is);

/** Until a repair that is due with the next heartbeat shows in the lists. */
function* settle(registries: Ensemble): Script<void> {
  yield* registries.sleep(2 * renewalMs + cacheMs);
}

/** Waits until the first attempt to pass a change on has failed. Without hints it was the only one. */
function* firstAttempt(registries: Ensemble): Script<void> {
  yield* registries.sleep(renewalMs / 2);
}

/** The provider changes its registration while server 1 is cut off. Then the repairs get their time. */
function* duringCut(registries: Ensemble, provider: Actor, change: Program<void>): Script<void> {
  yield* registries.cut([1], [2, 3]);
  yield* provider.ask(change);
  yield* firstAttempt(registries);
  yield* registries.join([1], [2, 3]);
  yield* settle(registries);
}

function* readRepair(registries: Ensemble, see: Observations): Script<void> {
  const readers = readersOf(registries);
  const provider = registries.client([1]);
  yield* registries.cut([1], [2, 3]);
  yield* provider.ask(register('orders', ORDERS));
  yield* provider.ask(register('bills', BILLS));
  yield* firstAttempt(registries);
  yield* registries.join([1], [2, 3]);
  yield* registries.client([2]).ask(lookUp('orders'));
  yield* settle(registries);
  const isRead = isEach(yield* areListing(readers, ORDERS));
  see.onlyIf('a service that was looked up is the same everywhere', isRead);
  see.stated(SAME, isRead && isEach(yield* areListing(readers, BILLS)));
}

/** Server 2 keeps the hints for server 1. It is killed in the second round. */
function* hintedHandoff(registries: Ensemble, see: Observations): Script<void> {
  const readers = readersOf(registries);
  const [one, , three] = readers as readonly [Actor, Actor, Actor];
  const provider = registries.client([2]);
  yield* duringCut(registries, provider, register('orders', ORDERS));
  const isDelivered = isEach(yield* areListing(readers, ORDERS));
  see.onlyIf('a change whose hint survives reaches every server', isDelivered);

  yield* registries.cut([1], [2, 3]);
  yield* provider.ask(register('bills', BILLS));
  yield* registries.must('server 3 learns of it', function* () {
    return isEach(yield* areListing([three], BILLS));
  });
  yield* registries.inject({ action: 'kill', node: 2 });
  yield* registries.join([1], [3]);
  yield* settle(registries);
  see.stated(SAME, isDelivered && isEach(yield* areListing([one, three], BILLS)));
}

function* heartbeats(registries: Ensemble, see: Observations): Script<void> {
  const readers = readersOf(registries);
  const provider = registries.client([2]);
  yield* duringCut(registries, provider, register('orders', ORDERS));
  const isListed = isEach(yield* areListing(readers, ORDERS));
  see.onlyIf('an instance that lives is listed everywhere', isListed);

  yield* duringCut(registries, provider, leave('orders', ORDERS));
  const isGone = !(yield* areListing(readers, ORDERS)).includes(true);
  see.stated(SAME, isListed && isGone);
}

/** Servers with one repair only. */
function withRepair(repair: Repair): Pick<Experiment, 'system' | 'nodes' | 'worlds' | 'cluster'> {
  const repairs = repairNames.map((name) => [name, name === repair ? 1 : 0] as const);
  const cluster = { speed: SPEED, ...Object.fromEntries(repairs) };
  return { system: 'registry', nodes: 3, worlds: ['process'], cluster };
}

export const repairExperiments: readonly Experiment[] = [
  {
    claim: 'B4',
    title: 'two services change during a cut, and one of them is looked up',
    ...withRepair('read'),
    script: readRepair,
    without: {
      title: 'a look-up compares nothing',
      file: 'src/registry/core/read-repair.ts',
      find: 'this.#level(app, found);',
      replace: '',
    },
  },
  {
    claim: 'B5',
    title: 'a server is cut off, and the one that keeps its hints is killed',
    ...withRepair('hints'),
    script: hintedHandoff,
    without: {
      title: 'hints are thrown away',
      file: 'src/registry/core/peer.ts',
      find: "repairs.includes('hints')",
      replace: 'false',
    },
  },
  {
    claim: 'B6',
    title: 'an instance comes and leaves while a server is cut off',
    ...withRepair('heartbeats'),
    script: heartbeats,
    without: {
      title: 'the answers to heartbeats are ignored',
      file: 'src/registry/core/peer.ts',
      find: "config.repairs.includes('heartbeats')",
      replace: 'false',
    },
  },
];
