/**
 * How ZooKeeper's servers and clients run and what they say, without the checks: enough to simulate an ensemble, also in
 * a browser.
 */

import { ClientCore } from '../../../client/core/client-core.ts';
import { ZkError } from '../../../client/core/program.ts';
import { zk } from '../../../client/core/zk.ts';
import type { Mode } from '../../../harness/interfaces/primitives.ts';
import type { CoreSystem } from '../../../harness/interfaces/system.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import { parseQuorumVerifier } from '../../../server/core/quorum/quorum-verifier.ts';
import { checkerProperties } from '../properties.ts';
import {
  CHROOT,
  drawEnsemble,
  drawSettings,
  roleOf,
  SUPER_PASSWORD,
  simulatedConfig,
} from './cluster.ts';
import { damageRules } from './damage-rules.ts';
import { LimitWatch } from './limit-watch.ts';
import { makeUmpireServer } from './umpire.ts';
import { decodeZooKeeper } from './wire-tap/decode.ts';

/**
 * A protocol version that no peer uses. V1 is -65536 and V2 is -65535; other values are a sid in the oldest
 * format.
 */
const unknownVersion = new Uint8Array(8).fill(0xff);

export const zookeeperNodes: CoreSystem = {
  name: 'zookeeper',
  ports: { client: 2181, quorum: 2888, election: 3888 },
  nodes: {
    kind: 'cores',
    clock: { kind: 'traced' },
    configure: simulatedConfig,
    damageRules,
    makeServer(config: ServerConfig) {
      const watch = new LimitWatch(config);
      return Object.assign(makeUmpireServer(config), { stepped: watch.stepped.bind(watch) });
    },
    members: {
      *change({ node, host, clientHost, ports }, isMember, cluster) {
        yield* zk.addAuth('digest', `super:${SUPER_PASSWORD}`);
        const peer = `${host}:${ports.quorum}:${ports.election}:${roleOf(node, cluster)}`;
        const joining = `server.${node}=${peer};${clientHost}:${ports.client}`;
        yield* zk.reconfig(isMember ? { joining } : { leaving: `${node}` });
        yield* zk.close();
      },
      question: 'conf',
      listed(answer) {
        const { version, members } = parseQuorumVerifier(answer.split('membership: ')[1] ?? '');
        return { version, nodes: [...members.keys()] };
      },
    },
  },
  client: {
    kind: 'core',
    open: (
      options,
      observed,
      { clientsHaveChroot, readOnlyMode, highWaterBytes, watchBatchCharacters },
    ) => {
      const chroot = clientsHaveChroot === 1 ? { chroot: CHROOT } : {};
      return new ClientCore(
        {
          ...options,
          ...chroot,
          highWaterBytes,
          watchBatchCharacters,
          canBeReadOnly: readOnlyMode === 1,
        },
        observed,
      );
    },
    *close() {
      return yield { call: 'request', request: { op: 'close' } };
    },
    errorOf: (error) =>
      error instanceof ZkError ? { code: error.code, isDefinite: error.definite } : undefined,
    unansweredErrors: ['ConnectionLoss', 'SessionExpired'],
  },
  roles: {
    kind: 'text',
    alive: 'ruok',
    mode: 'srvr',
    modeOf(answer) {
      const mode = /^Mode: (leader|follower|observer|standalone)$/m.exec(answer)?.[1];
      if (mode !== undefined) return mode as Mode;
      const isWithoutLeader = /not currently serving|^Mode: read-only$/m.test(answer);
      return isWithoutLeader ? 'not-serving' : 'unreachable';
    },
    versionOf: (answer) => /^Zookeeper version: (\w[\w.]*(?:-\w[\w.]*)*)/m.exec(answer)?.[1],
  },
  linkProbe: { port: 'election', bytes: unknownVersion, awaitsProxies: true },
  observers: [{ kind: 'wires', decode: decodeZooKeeper }],
  planner: { cluster: drawEnsemble, settings: drawSettings },
  traits: { properties: checkerProperties },
};
