/** Runs a service as a world with one node, so it is started, killed and cleaned up like any node. Each user gets a proxy. */

import { rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { perform } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import { defineSystem } from '../../harness/define/define-system.ts';
import { systemIn } from '../../harness/define/opaque.ts';
import type { NodeAddress } from '../../harness/interfaces/node-address.ts';
import { clusterFor } from '../../harness/interfaces/planner.ts';
import type {
  HostAndPort,
  ServiceLink,
  ServiceProgram,
} from '../../harness/interfaces/service-program.ts';
import type { RunningService, ServiceRun } from '../../harness/interfaces/used-services.ts';
import { failureOf } from '../../harness/interfaces/world-error.ts';
import { diskSetting } from '../../harness/nemesis/service-faults.ts';
import { promised } from '../../harness/support/promised.ts';
import { keepServiceData } from '../../harness/support/service-files.ts';
import { makeTemporaryFolder } from '../../harness/support/temporary-folder.ts';
import { Watchdog } from '../../harness/support/watchdog.ts';
import { ProcessWorld } from '../../harness/world/process/process-world.ts';
import { type Follower, LinkProxy } from '../../harness/world/real/link-proxy.ts';
import { roundTripMs } from '../../harness/world/real/probes.ts';
import type { RealWorld } from '../../harness/world/real/real-world.ts';
import { awaitServing } from '../../harness/world/shared/ensemble.ts';
import { collectExits, collectOutput } from '../../harness/world/shared/listeners.ts';
import { makeImageWorld } from '../../jobs/test-file/image-world.ts';
import { type Login, type Protocol, readerOf, type ServiceDescription } from './description.ts';
import { Gathering } from './gathering.ts';
import { endAtNextProbe } from './keep-alive.ts';

const START_MS = 120_000;
/** At the end, a server gets this long to stop and clean up by itself. */
const STOP_MS = 2000;
/** Of more messages, the older half is dropped. */
const MESSAGES_MAX = 400_000;
const DIRECTIONS = ['forward', 'backward'] as const;

const placeOf = (
  { host, ports }: Pick<NodeAddress, 'host' | 'ports'>,
  password: string | undefined,
): Login => ({
  host,
  port: ports.service as number,
  password,
});

async function worldOf(
  { port, image, program, ping, removeSharedMemory }: ServiceDescription,
  run: ServiceRun,
  password: string | undefined,
): Promise<RealWorld> {
  const defined = defineSystem({
    name: run.name,
    ports: { service: port },
    ...(image !== undefined && { image }),
    ...(ping && { role: (node) => ping(placeOf(node, password)).then(() => 'equal' as const) }),
    program: (self) => program(placeOf(self, password)),
    open(): void {},
  });
  const system = systemIn(defined);
  const options = { system, cluster: clusterFor(system, 1), seed: `${run.seed}-${run.name}` };
  if (image === undefined) return new ProcessWorld({ ...options, removeSharedMemory });
  return await makeImageWorld(options, run.print, true);
}

/** `host`: the address at which the nodes reach their proxies. */
export async function startService(
  description: ServiceDescription,
  host: string,
  run: ServiceRun,
): Promise<ServiceProgram & Login & Pick<RunningService, 'stop' | 'abandon'>> {
  const password = description.makePassword?.();
  const world = await worldOf(description, run, password);
  const orphans: { readonly target: Socket; readonly follow: Follower | undefined }[] = [];
  const withLocks = new WeakSet<Follower>();
  const proxies: LinkProxy[] = [];
  const links: (ServiceLink & HostAndPort)[] = [];
  const users = new Set<number>();
  let gathering: Gathering | undefined;
  const { keptIn, name } = run;
  const filesFolder = keptIn === undefined ? undefined : makeTemporaryFolder('umpire-service-');
  const watchdog = filesFolder === undefined ? undefined : new Watchdog(filesFolder);
  const exits = collectExits(world);
  let broken: string | undefined;
  world.on('broken', (reason) => {
    broken = reason;
  });
  collectOutput(world).onLine = (line) => run.print(line);
  const failure = (): string | undefined => {
    const [exit] = exits;
    return (
      broken ?? (exit && [`it ended with ${exit.reason}`, ...(exit.output ?? [])].join('\n    '))
    );
  };
  const stop = async (): Promise<void> => {
    for (const proxy of proxies) proxy.close();
    gathering?.end();
    // This fails for a server that never started. The world kills the server anyway, and reports if it cannot.
    await promised(failureOf(world.inject({ action: 'kill', node: 1, graceMs: STOP_MS })));
    try {
      const { error } = await promised(world.stop());
      if (error !== undefined) throw new Error(error);
      if (keptIn !== undefined && filesFolder !== undefined)
        keepServiceData(
          join(filesFolder, '1/data'),
          join(keptIn, name),
          description.openScript?.(),
        );
    } finally {
      if (filesFolder !== undefined) rmSync(filesFolder, { recursive: true, force: true });
      watchdog?.close();
    }
  };
  try {
    const actions = run.cluster[diskSetting(name)] === 1 ? (['power-loss'] as const) : [];
    await promised(world.start({ actions, filesFolder }));
    const isHopeless = (): boolean => failure() !== undefined || run.isOver();
    const { isServing, seen } = await promised(awaitServing(world, [1], START_MS, isHopeless));
    if (!isServing) throw new Error(failure() ?? seen);
    const server = placeOf(world.machines.addresses()[0] as NodeAddress, password);
    await description.prepare?.(server);
    const idleMs = await description.keepAliveMs?.(server);
    world.machines.disks.beginWorkload();
    for (let node = 1; node <= run.cluster.nodes; node++) {
      const follow = (): Follower => {
        gathering?.connects(node);
        const own = follower(description.protocol, node, run, (holdsLocks) => {
          users.add(node);
          withLocks[holdsLocks ? 'add' : 'delete'](own);
        });
        return own;
      };
      const proxy = new LinkProxy(server.port, { host: server.host, announces: false, follow });
      proxies.push(proxy);
      links.push(linkThrough(proxy, { host, port: await proxy.open(host) }, node, run));
    }
    return {
      ...server,
      linkOf: (node) => links[node - 1] as ServiceLink & HostAndPort,
      users: (done) => done([...users]),
      gather(limitMs): () => void {
        gathering = new Gathering(proxies, limitMs);
        return () => gathering?.end();
      },
      change(change, done): void {
        const injection = { ...change, node: 1, ...('graceMs' in change && { isForced: true }) };
        perform(failureOf(world.inject(injection)), (error) => {
          if (change.action !== 'start' || error !== undefined) return done(error);
          Promise.all(proxies.map((proxy) => proxy.accept())).then(
            () => done(),
            (cause: unknown) => done(messageOf(cause)),
          );
        });
      },
      refuse(): void {
        for (const proxy of proxies) proxy.refuse();
      },
      isPaused: (done) =>
        perform(world.probe({ probe: 'process', node: 1 }), ({ state }) =>
          done(state === 'paused'),
        ),
      whyUnmet: () =>
        world.machines.disks.whyUnmet({ action: 'power-loss', node: 1 }) &&
        `${run.name} had written nothing below data`,
      isServing: (done) =>
        perform(world.probe({ probe: 'mode', node: 1 }), ({ mode }) => done(mode === 'equal')),
      operate: (command, done) =>
        void command(server).then(
          (value) => done({ value }),
          (error: unknown) => done({ error }),
        ),
      abandon(node): void {
        const left = proxies[node - 1]?.abandon() ?? [];
        for (const { target } of left) endAtNextProbe(target, idleMs);
        orphans.push(...left);
      },
      orphans: () =>
        orphans
          .filter(({ target }) => !target.destroyed)
          .map(({ follow }) => ({ holdsLocks: follow !== undefined && withLocks.has(follow) })),
      failure,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

function linkThrough(
  proxy: LinkProxy,
  at: HostAndPort,
  node: number,
  run: ServiceRun,
): ServiceLink & HostAndPort {
  return {
    ...at,
    setCut(isCut): void {
      run.recorder.setCut({ from: node, to: run.name }, isCut, run.nowUs());
      for (const direction of DIRECTIONS) proxy[isCut ? 'cut' : 'join'](direction);
    },
    setDelay(delayMs): void {
      for (const direction of DIRECTIONS) proxy.delay(direction, delayMs);
    },
    breakConnections: (breaks) => proxy.breakConnections(breaks),
    watchWrites: (watch) => proxy.watchWrites(watch),
    roundTrip: (silenceMs, done) => void roundTripMs(at.host, at.port, silenceMs).then(done),
  };
}

/** Records the messages of one connection for the report. */
export function follower(
  protocol: Protocol | undefined,
  node: number,
  { name, recorder, nowUs }: ServiceRun,
  onData: (holdsLocks: boolean) => void,
): Follower {
  const read = readerOf(protocol);
  return (direction, chunk) => {
    const isRequest = direction === 'forward';
    const { texts, write, holdsLocks } =
      typeof chunk === 'string'
        ? { texts: [{ text: chunk }], write: false as const, holdsLocks: false }
        : read(chunk, isRequest);
    onData(holdsLocks);
    if (recorder.messages.length > MESSAGES_MAX) recorder.messages.splice(0, MESSAGES_MAX / 2);
    const link = isRequest ? { from: node, to: name } : { from: name, to: node };
    const messages = texts.map((text) => recorder.add(link, text, nowUs(), nowUs() + 1));
    return {
      write,
      passed(): void {
        for (const message of messages) message.arrivedUs = nowUs() + 1;
      },
    };
  };
}
