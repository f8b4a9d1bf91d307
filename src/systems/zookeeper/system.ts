/** ZooKeeper as a system under test: an ensemble of this project's servers, of Apache's, or of both. */

import type { TracedEvent } from '../../base/server-core.ts';
import type { Checker } from '../../checker/checker.ts';
import { field } from '../../checker/report.ts';
import type { Evidence as AnyEvidence } from '../../harness/interfaces/evidence.ts';
import type { NodeAddress } from '../../harness/interfaces/node-address.ts';
import type { MakeNodeProgram } from '../../harness/interfaces/nodes.ts';
import type { Triggers } from '../../harness/interfaces/planner.ts';
import type { CoreSystem, System } from '../../harness/interfaces/system.ts';
import type { ServerFiles } from '../../harness/interfaces/world.ts';
import { holdBack } from '../../harness/nemesis/hold-back.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { HEAP_FLAGS } from '../../server/runtime/heap-limits.ts';
import { zookeeperCheckers } from './checkers/checkers.ts';
import { exceptionsIn } from './checkers/exceptions.ts';
import { zookeeperGoals } from './checkers/goals.ts';
import { measureRun } from './checkers/measures.ts';
import { serverCheckers } from './checkers/server-checks.ts';
import { readServerDisk, seenThrough } from './facts/disk-evidence.ts';
import { readsDurableStates } from './facts/durable-state.ts';
import type { Evidence } from './facts/evidence.ts';
import { readSetups } from './facts/given-configuration.ts';
import { explainOutage, tooShortLimit } from './facts/outages.ts';
import { keptFiles } from './facts/purged-logs.ts';
import { readReports } from './facts/server-reports.ts';
import { ZooKeeperJournal } from './facts/session-journal.ts';
import { stableSince } from './facts/stable-periods.ts';
import { writtenSnapshots } from './facts/written-snapshots.ts';
import { CHROOT, isProduction, zooFiles } from './nodes/cluster.ts';
import { zookeeperNodes } from './nodes/nodes.ts';
import { snapshot } from './nodes/operator/backup.ts';
import { drillOf } from './nodes/operator/drills.ts';
import { reconfig } from './nodes/operator/reconfig.ts';
import { wrongLearner } from './nodes/operator/wrong-learner.ts';
import { WithRawSockets } from './nodes/raw-sockets.ts';
import { isDamage, tune } from './nodes/tuning.ts';
import { drawEnd } from './scenarios/ending.ts';
import { features } from './scenarios/features.ts';
import { traits } from './traits.ts';

/** Every server is this project's, or every server is Apache's, or every second one is Apache's. */
export type SystemName = 'umpire' | 'apache' | 'mixed';

const systemNames: readonly string[] = ['umpire', 'apache', 'mixed'] satisfies SystemName[];

/** The servers that a plan is for. Throws HarnessError if the plan names an unknown system. */
export function serversOf({ system = 'umpire' }: Pick<Plan, 'system'>): SystemName {
  if (systemNames.includes(system)) return system as SystemName;
  throw new HarnessError(
    'plan-foreign',
    `the plan is for the system ${system}, which is not known here`,
    `there are: ${systemNames.join(', ')}`,
  );
}

const triggers: Triggers = {
  frequent: [
    'ProposalSent',
    'ProposalReceived',
    'TxnFlushed',
    'ProposalCommitted',
    'SnapshotTaken',
    'SessionCreated',
  ],
  // These events happen only while a server or an ensemble recovers from an earlier fault.
  rare: [
    'Recovered',
    'EpochProposed',
    'AcceptedEpochSaved',
    'CurrentEpochSaved',
    'SyncChosen',
    'SyncReceived',
    'NewLeaderReceived',
    'NewLeaderAcked',
    'LeaderEstablished',
    'LearnerActivated',
  ],
  scripted: ['Truncated', 'SnapshotInstalled', 'AckReceived', 'CommitReceived', 'MembersActivated'],
};

/** The logs of Apache's servers. The steps have the names that our own servers report. */
const loggedSteps: Readonly<Record<string, string>> = {
  'Synchronizing with Learner': 'SyncChosen',
  'Getting a diff from the leader': 'SyncReceived',
  'Getting a snapshot from leader': 'SyncReceived',
  'Truncating log to get in sync with the leader': 'SyncReceived',
  'Learner received NEWLEADER': 'NewLeaderReceived',
  'Learner received UPTODATE': 'LearnerActivated',
  'Have quorum of supporters': 'LeaderEstablished',
};

/** The fields of events that name another server. Where an event has several of them, the first of this list counts. */
const PARTNER_FIELDS = ['from', 'learner', 'leader'] as const;

function partnerIn({ node, args }: TracedEvent): number | undefined {
  for (const name of PARTNER_FIELDS) {
    const other = field(args, name);
    if (typeof other === 'number' && other !== node) return other;
  }
  return undefined;
}

function examine(evidence: AnyEvidence, files: ReadonlyMap<number, ServerFiles>): Evidence {
  const hasChroot = evidence.plan.cluster.clientsHaveChroot === 1;
  const purges = evidence.plan.cluster.purgeIntervalMs !== undefined;
  const disks = new Map(
    [...files].map(([sid, own]) => {
      const disk = { ...readServerDisk(own), ...(purges && { kept: keptFiles(own) }) };
      return [sid, hasChroot ? seenThrough(CHROOT, disk) : disk] as const;
    }),
  );
  const foreign = [...files].filter(([sid]) => isApache(serversOf(evidence.plan), sid));
  const exceptions = new Map(
    foreign.map(([sid, own]) => {
      return [sid, exceptionsIn(new TextDecoder().decode(own.get('server.log')))];
    }),
  );
  return {
    ...(evidence as Omit<Evidence, 'disks'>),
    disks,
    ...(isProduction(evidence.plan.cluster) && evidence.logRecords === undefined
      ? { reports: readReports(files), setups: readSetups(files) }
      : {}),
    ...(exceptions.size === 0
      ? { snapshots: () => writtenSnapshots(files, evidence.plan.faults.some(isDamage)) }
      : { exceptions }),
  };
}

/** A ZooKeeper ensemble as a system under test. */
export const zookeeper: CoreSystem = {
  ...zookeeperNodes,
  client: {
    ...zookeeperNodes.client,
    open(options, observed, cluster) {
      const core = zookeeperNodes.client.open(options, observed, cluster);
      return cluster.hasRawSockets === 1 ? new WithRawSockets(core, options.hosts, cluster) : core;
    },
  },
  faults: [reconfig, snapshot, wrongLearner, holdBack],
  observers: [
    ...zookeeperNodes.observers,
    { kind: 'sessions', journal: (nowNs) => new ZooKeeperJournal(nowNs) },
    {
      kind: 'events',
      partnerIn,
      stableSince: (evidence: Evidence) => stableSince(evidence),
      explainOutage,
      tooShortLimit,
    },
    { kind: 'logs', steps: loggedSteps },
    { kind: 'durable-states', reader: readsDurableStates },
    { kind: 'files', examine },
    { kind: 'drill', drillOf },
    // Most of these checkers compare the evidence of several observers.
    {
      kind: 'checks',
      causes: serverCheckers as readonly Checker<Evidence>[],
      checkers: zookeeperCheckers,
      goals: zookeeperGoals,
      measure: measureRun,
    },
  ],
  planner: {
    ...zookeeperNodes.planner,
    nonVoters: (observers) => ({ observers }),
    ending: drawEnd,
    tune,
    features,
    triggers,
  },
  traits,
};

/** `serverFile` is the bundle of this project's server, which `node` runs. */
export function umpireProgram(serverFile: string): MakeNodeProgram {
  return (self, all, cluster) => {
    const dialMap = dialMapOf(self, all);
    const hasProxies = Object.entries(dialMap).some(([address, dial]) => address !== dial);
    return {
      command: [process.execPath, ...HEAP_FLAGS, serverFile, 'zoo.cfg'],
      environment: {
        UMPIRE_TRACE: 'trace.ndjson',
        UMPIRE_PARENT_PIPE: '1',
        ...(hasProxies ? { UMPIRE_DIAL_MAP: 'dial-map.json' } : {}),
      },
      files: {
        ...zooFiles(self, all, cluster),
        ...(hasProxies ? { 'dial-map.json': JSON.stringify(dialMap) } : {}),
      },
    };
  };
}

/** This project's servers as processes. */
export function umpireProcesses(serverFile: string): System {
  const program = umpireProgram(serverFile);
  return {
    ...zookeeper,
    nodes: { kind: 'program', program, clock: { kind: 'traced-date' }, disk: 'strict' },
  };
}

export const APACHE_CLOCK_MISSING =
  'Apache ZooKeeper does not report its clock, so a clock fault cannot be verified';

/**
 * Apache's servers as processes, in a mixed ensemble every second one. `command`: see `findApache`. They dial the true
 * addresses of their peers, so that only network namespaces can cut them off.
 */
export function apacheProcesses(
  command: readonly string[],
  system: SystemName,
  serverFile: string,
): System {
  const { linkProbe: _, ...unproxied } = zookeeper;
  const ownProgram = umpireProgram(serverFile);
  return {
    ...unproxied,
    nodes: {
      kind: 'program',
      clock: { kind: 'unreadable', why: APACHE_CLOCK_MISSING },
      disk: 'ordered',
      program(self, all, cluster) {
        if (!isApache(system, self.node)) return ownProgram(self, all, cluster);
        return { command: [...command, 'zoo.cfg'], files: zooFiles(self, all, cluster) };
      },
    },
  };
}

export function isApache(system: SystemName, sid: number): boolean {
  return system === 'apache' || (system === 'mixed' && sid % 2 === 0);
}

/** All servers have the true addresses of the others. This redirects them to the proxies. */
function dialMapOf(self: NodeAddress, all: readonly NodeAddress[]): Record<string, string> {
  const others = all.filter(({ node }) => node !== self.node);
  return Object.fromEntries(
    others.flatMap(({ host, ports, dial }) =>
      ['quorum', 'election'].map((name) => [`${host}:${ports[name]}`, dial[name] as string]),
    ),
  );
}

/** A server in an image whose entry point takes a `zoo.cfg`; `more` contains lines for this server only. */
export function inContainer(environment: Readonly<Record<string, string>> = {}): MakeNodeProgram {
  return (self, all, cluster) => ({
    command: ['zoo.cfg'],
    environment,
    files: zooFiles(self, all, cluster),
  });
}
