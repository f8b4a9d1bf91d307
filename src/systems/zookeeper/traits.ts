/** What is special about storing and replaying ZooKeeper's runs. */

import type { SystemTraits } from '../../harness/interfaces/traits.ts';
import { judgeClaims } from './claims.ts';
import type { JournalRecord } from './contract/journal/journal.ts';
import { formatRecord, parseJournal } from './contract/journal/journal-format.ts';
import { upgradeRecords } from './migrations/causes.ts';
import { isProduction } from './nodes/cluster.ts';
import { zookeeperNodes } from './nodes/nodes.ts';
import { protocolView } from './protocol-view.ts';

export const traits: SystemTraits = {
  ...zookeeperNodes.traits,
  protocol: protocolView,
  // The other workloads use a few kinds of requests each. Most bugs of servers show in `tree` first.
  shares: new Map([
    ['tree', 5],
    ['protocol', 2],
  ]),
  sessions: { format: (record) => formatRecord(record as JournalRecord), parse: parseJournal },
  upgrade: upgradeRecords,
  claims(results) {
    if (results.every(({ measures }) => measures === undefined)) return [];
    return judgeClaims({ results, worlds: [...new Set(results.map(({ world }) => world))] });
  },
  isOwnServer: ({ system }) => system === zookeeperNodes.name,
  simulationMisses: ({ cluster }) =>
    isProduction(cluster)
      ? 'This plan is for real files, sockets, TLS and HTTP. A simulation tests only the core.'
      : undefined,
};
