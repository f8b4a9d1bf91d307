/** Runs a service as a world with one node, so it is started, killed and cleaned up like any node. Each user gets a proxy. */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { perform } from '../../base/task.ts';
import { defineSystem } from '../../harness/define/define-system.ts';
import { systemIn } from '../../harness/define/opaque.ts';
import type { NodeAddress } from '../../harness/interfaces/node-address.ts';
import { clusterFor } from '../../harness/interfaces/planner.ts';
import type { ServiceProgram } from '../../harness/interfaces/service-program.ts';
import type { RunningService, ServiceRun } from '../../harness/interfaces/used-services.ts';
import { failureOf } from '../../harness/interfaces/world-error.ts';
import { diskSetting } from '../../harness/nemesis/service-faults.ts';
import { promised } from '../../harness/support/promised.ts';
import { keepServiceData } from '../../harness/support/service-files.ts';
import { makeTemporaryFolder } from '../../harness/support/temporary-folder.ts';
import { Watchdog } from '../../harness/support/watchdog.ts';
import { ProcessWorld } from '../../harness/world/process/process-world.ts';
import type { RealWorld } from '../../harness/world/real/real-world.ts';
import { awaitServing } from '../../harness/world/shared/ensemble.ts';
import { collectExits, collectOutput } from '../../harness/world/shared/listeners.ts';
import { makeImageWorld } from '../../jobs/test-file/image-world.ts';
import type { Login, ServiceDescription } from './description.ts';
import { RealLinks } from './real-links.ts';

const START_MS = 120_000;
/** At the end, a server gets this long to stop and clean up by itself. */
const STOP_MS = 2000;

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
  const { sandbox, noteNetwork } = run;
  const seed = `${run.seed}-${run.name}`;
  const options = { system, cluster: clusterFor(system, 1), seed, sandbox, noteNetwork };
  if (image === undefined) return new ProcessWorld({ ...options, removeSharedMemory });
  return await makeImageWorld(options, run.print, true);
}

export type RealService = ServiceProgram & Login & Pick<RunningService, 'stop' | 'abandon'>;

/** `host`: the address at which the nodes reach their proxies. */
export async function startService(
  description: ServiceDescription,
  host: string,
  run: ServiceRun,
): Promise<RealService> {
  const password = description.makePassword?.();
  const world = await worldOf(description, run, password);
  let closeLinks: (() => void) | undefined;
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
    closeLinks?.();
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
    const links = await RealLinks.open(() => server, { host, run, description, idleMs });
    closeLinks = () => links.close();
    return {
      ...server,
      linkOf: (node) => links.linkOf(node),
      users: (done) => done([...links.users]),
      gather: (limitMs) => links.gather(limitMs),
      change(change, done): void {
        const injection = { ...change, node: 1, ...('graceMs' in change && { isForced: true }) };
        perform(failureOf(world.inject(injection)), (error) => {
          if (change.action !== 'start' || error !== undefined) return done(error);
          links.accept(done);
        });
      },
      ...(description.image === undefined && {
        hasFiles: () => readdirSync(world.dataFolderOf(1)).length > 0,
      }),
      refuse: () => links.refuse(),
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
      abandon: (node) => links.abandon(node),
      orphans: () => links.orphans(),
      failure,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
