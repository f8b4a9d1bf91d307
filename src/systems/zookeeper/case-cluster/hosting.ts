/** What a search needs to put server cores on the machines of a `CaseSite`. */
import type { CaseSite } from '../../../harness/world/programs/case-site.ts';
import { SimulatedDisk } from '../../../harness/world/simulation/disk.ts';
import type { Machine } from '../../../harness/world/simulation/network.ts';
import {
  ServerHost,
  type ServerHostOptions,
} from '../../../harness/world/simulation/server-host.ts';

export const PORTS = { client: 2181, quorum: 2888, election: 3888 } as const;

/** Small allocations keep a start cheap. */
export const cheap = { windowBlockBytes: 4096, valueChunkBytes: 4096, firstRows: 16 } as const;

export const addressOf = ({ address }: Machine, index: number) => ({
  node: index + 1,
  host: address,
  clientHost: '0.0.0.0',
  ports: PORTS,
  dial: {},
});

export const diskOf = (site: CaseSite, sid: number): SimulatedDisk =>
  new SimulatedDisk({
    queue: site.queue,
    prng: site.streams.stream(`disk/${sid}`),
    flushLatencyUs: [200, 3000],
    chances: { tornPerMille: 0, lostPerMille: 0 },
  });

/** The case fails if the server ends by itself. */
export function startHost(
  stage: CaseSite,
  options: Pick<ServerHostOptions, 'machine' | 'id' | 'core' | 'disk'> & Partial<ServerHostOptions>,
): ServerHost {
  return new ServerHost({
    ...{ stage, incarnation: 1, clientPort: PORTS.client },
    clock: { uptimeMs: 0, wall: { offsetMs: 0, ratePerMille: 1000, sinceUs: 0 } },
    onTrace() {},
    onLog() {},
    onExit: (_, reason) =>
      stage.failCase(`The ${options.machine.name} ended: ${reason.split('\n')[0]}`),
    ...options,
  });
}
