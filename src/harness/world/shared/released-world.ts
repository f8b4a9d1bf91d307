/**
 * Translates between `World.primitives` and the members that releases had instead. Users pass such worlds in, so the harness
 * has to read them.
 */
import { type Done, gapIn, type Primitive, type Support } from '../../interfaces/primitives.ts';
import type { Injection, Probe, ProbeResult, World } from '../../interfaces/world.ts';
import type { RealLinks } from '../../interfaces/world-capabilities.ts';

/** The members of a world that say which faults it can inject. */
export type Abilities = Pick<World, 'name' | 'primitives' | 'addresses' | 'operator'> &
  Partial<Pick<World, 'missing' | 'hasClientFaults' | 'links'>>;

/** `missing` has these primitives only. So a world of a release never claims a later one. */
const released = [
  'cut',
  'delay',
  'kill',
  'power-loss',
  'pause',
  'set-clock',
  'slow-disk',
  'fail-disk',
  'damage',
  'leave',
] as const;

export function missingIn(support: Support): World['missing'] {
  return new Map(
    released.flatMap((name) => {
      const gap = gapIn(support, name);
      return gap === undefined ? [] : [[name, gap] as const];
    }),
  );
}

/** Returns why the world cannot inject the primitive, or undefined if it can. A wrapper may have added to `missing`. */
export function gapOf(world: Abilities, name: Primitive): string | undefined {
  const added = world.missing?.get(name as Injection['action']);
  return added ?? gapIn(world.primitives ?? supportOf(world), name);
}

function supportOf({ name, hasClientFaults, links }: Abilities): Support {
  const ofClients = hasClientFaults === true ? {} : 'the clients of this world cannot have faults';
  const common = {
    ...Object.fromEntries(released.map((one) => [one, {}])),
    'client-pause': ofClients,
    'client-clock': ofClients,
  };
  if (name === 'simulation') return { ...common, disconnect: ofClients };
  const link = (fault: Parameters<RealLinks['whyNot']>[0]) =>
    links === undefined ? 'this world has no real network' : { gap: links.whyNot(fault) };
  return {
    ...common,
    leave: 'it exists only in simulation',
    delay: link('delay'),
    'lose-packets': link('loss'),
    'cut-clients': link('clients'),
  };
}

/** As `world.inject`, but a world of a release gets the faults of its `links` there. */
export function injectInto(world: World, injection: Injection, done: Done): void {
  const links = world.primitives === undefined ? world.links : undefined;
  if (links && injection.action === 'lose-packets')
    links.setLoss(injection.from, injection.to, injection.percent, done);
  else if (links && (injection.action === 'cut-clients' || injection.action === 'join-clients'))
    links.setClientsCut(injection.node, injection.action === 'cut-clients', done);
  else world.inject(injection, done);
}

/** The same for `world.probe`. */
export function probeIn(world: World, probe: Probe, done: (result: ProbeResult) => void): void {
  const links = world.primitives === undefined ? world.links : undefined;
  if (links && probe.probe === 'loss')
    links.measureLoss(probe.from, probe.to, (percent) => done({ probe: 'loss', percent }));
  else if (links && probe.probe === 'clients')
    links.areClientsCut(probe.node, (isCut) =>
      done({
        probe: 'clients',
        state: isCut === true ? 'blocked' : isCut === false ? 'open' : 'unknown',
      }),
    );
  else world.probe(probe, done);
}

export function linksOf(world: World): RealLinks {
  const names = { delay: 'delay', loss: 'lose-packets', clients: 'cut-clients' } as const;
  return {
    whyNot: (fault) => gapOf(world, names[fault]),
    setLoss: (from, to, percent, done) =>
      world.inject({ action: 'lose-packets', from, to, percent }, done),
    measureLoss: (from, to, done) =>
      world.probe({ probe: 'loss', from, to }, (seen) =>
        done('percent' in seen ? seen.percent : 100),
      ),
    setClientsCut: (node, isCut, done) =>
      world.inject({ action: isCut ? 'cut-clients' : 'join-clients', node }, done),
    areClientsCut: (node, done) =>
      world.probe({ probe: 'clients', node }, (seen) =>
        done(
          'state' in seen && seen.state !== 'unknown'
            ? seen.state === 'blocked'
            : 'the probe failed',
        ),
      ),
  };
}
