/** The kinds of visits, the clusters in which each can run, and the goals that prove that they ran. */

import type { SystemGoal } from '../../src/harness/interfaces/observer.ts';
import type { ClusterSpec, Plan } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { identities, wrongLogins } from './identities.ts';
import { largeTree } from './large-tree.ts';
import { silentLearners, wrongLearners } from './learners.ts';
import {
  largeRequests,
  manyConnections,
  manyHandshakes,
  manyRequests,
  softQuota,
} from './limits.ts';
import { malformedRequests, wrongHandshakes } from './malformed.ts';
import { clientLimits, forgedLogin, oversizedRequest, silentServer } from './own-client.ts';
import { racingSessions, sharedWatches } from './races.ts';
import { checkedWatches, multiRead, slowReading } from './reads.ts';
import { refuseAlone, refuseInMulti } from './refusals.ts';
import { audited, words } from './reports.ts';
import { roamingSession, shortSessions } from './sessions.ts';
import { silentSession, silentStrangers } from './silence.ts';
import type { Visit } from './visit.ts';

export interface VisitKind {
  readonly run: (visit: Visit) => Program<unknown>;
  readonly goal: string;
  /** The cluster must have one of these parameters. */
  readonly needs?: readonly string[];
  /** The cluster must not have this parameter. */
  readonly excludes?: string;
  /** It needs the server for itself, so it runs only in the final phase. */
  readonly isAlone?: true;
  /** It returns the mode of its server, and has a goal for each of these modes. The final phase runs it on every server. */
  readonly modes?: readonly string[];
  /** The final phase runs it on this server, if the cluster has it. By default the servers take turns. */
  readonly server?: number;
}

/** The value of a visit in the history. */
export interface VisitValue {
  readonly visit?: string;
  readonly wrong?: string;
  readonly result?: unknown;
}

const simulation = ['hasClientRules'];
const modes = ['leader', 'follower', 'observer'];
/** A change of the members may have moved the ports for learners. */
const ofLearners = {
  needs: simulation,
  excludes: 'changesMembers',
  isAlone: true,
  modes: ['leader'],
} as const;

export const visits: Readonly<Record<string, VisitKind>> = {
  refusals: { run: refuseAlone, goal: 'write refused for each reason', modes },
  'multi-refusals': { run: refuseInMulti, goal: 'multi refused for each reason', modes },
  'wrong-handshakes': {
    run: wrongHandshakes,
    goal: 'wrong handshakes and session passwords refused',
  },
  identities: { run: identities, goal: 'identities opened only their own nodes' },
  'multi-read': { run: multiRead, goal: 'multi-read answered' },
  'slow-reading': { run: slowReading, goal: 'large answers read slowly' },
  malformed: { run: malformedRequests, goal: 'malformed requests refused', needs: simulation },
  'check-watches': {
    run: checkedWatches,
    goal: 'each kind of watch checked and removed',
    needs: simulation,
  },
  'racing-sessions': {
    run: racingSessions,
    goal: 'session closed during a race for its nodes',
    needs: simulation,
  },
  'shared-watches': {
    run: sharedWatches,
    goal: 'watches of one client on one node outlived each other',
    needs: simulation,
  },
  'silent-server': {
    run: silentServer,
    goal: 'each timeout of the client measured',
    needs: simulation,
  },
  'client-limits': { run: clientLimits, goal: 'limits of the client exceeded', needs: simulation },
  'wrong-logins': { run: wrongLogins, goal: 'wrong SASL logins refused', needs: ['hasUsers'] },
  'forged-login': {
    run: forgedLogin,
    goal: 'forged proof of a server refused',
    needs: ['hasUsers'],
  },
  oversized: {
    run: oversizedRequest,
    goal: 'limit of the size of a request exceeded',
    needs: ['maxFrameSizeBytes'],
  },
  'soft-quota': { run: softQuota, goal: 'soft quota exceeded', needs: simulation },
  'many-requests': {
    run: manyRequests,
    goal: 'limit of waiting requests exceeded',
    needs: ['maxRequests', 'outstandingLimit'],
  },
  'large-requests': {
    run: largeRequests,
    goal: 'limit of large requests exceeded',
    needs: ['largeRequestBytes'],
    isAlone: true,
  },
  'many-connections': {
    run: manyConnections,
    goal: 'limit of connections exceeded',
    needs: ['maxConnections', 'maxClientConnections'],
    isAlone: true,
  },
  'many-handshakes': {
    run: manyHandshakes,
    goal: 'rate of handshakes exceeded',
    needs: ['connectionTokens'],
    isAlone: true,
  },
  audit: { run: audited, goal: 'audit log compared', needs: ['isAudited'], isAlone: true },
  words: { run: words, goal: 'four-letter words compared', needs: simulation, isAlone: true },
  'silent-session': {
    run: silentSession,
    goal: 'timeout of a silent session measured',
    needs: simulation,
    isAlone: true,
  },
  'silent-strangers': {
    run: silentStrangers,
    goal: 'silent connections closed in time',
    needs: simulation,
    isAlone: true,
    modes: ['leader'],
  },
  'silent-learners': {
    run: silentLearners,
    goal: 'silent learners given up in time',
    ...ofLearners,
  },
  'wrong-learners': {
    run: wrongLearners,
    goal: 'wrong packets of learners refused',
    ...ofLearners,
  },
  'large-tree': {
    run: largeTree,
    goal: 'large tree grown and shrunk',
    needs: ['largeTreeNodes'],
    isAlone: true,
  },
  'short-sessions': {
    run: shortSessions,
    goal: 'short sessions expired in time among long ones',
    needs: simulation,
    isAlone: true,
    // The final client of this server has the longest timeout.
    server: 2,
  },
  'roaming-session': {
    run: roamingSession,
    goal: 'new session taken to every server',
    needs: simulation,
    excludes: 'localSessions',
  },
};

export function isPossible({ needs, excludes }: VisitKind, cluster: ClusterSpec): boolean {
  if (excludes !== undefined && cluster[excludes] !== undefined) return false;
  return needs?.some((name) => cluster[name] !== undefined) ?? true;
}

/** A plan that aims at one visit leaves the others out of its final phase. */
export function isFinal(name: string, { onlyVisit }: Plan['workloadParams']): boolean {
  return (onlyVisit ?? name) === name;
}

function hasMode({ nodes, observers = 0, changesMembers }: ClusterSpec, mode: string): boolean {
  return mode === 'observer'
    ? observers > 0 && changesMembers === undefined
    : nodes - observers > 1;
}

export const visitGoals: readonly SystemGoal[] = Object.entries(visits).flatMap(([name, kind]) =>
  (kind.modes ?? [undefined]).map(
    (mode): SystemGoal => ({
      name: mode === undefined ? kind.goal : `${kind.goal} by the ${mode}`,
      countIn({ plan: { cluster, workloadParams }, history }) {
        const count = history.filter(({ type, value }) => {
          const { visit, result } = (value ?? {}) as VisitValue;
          return type === 'ok' && visit === name && (mode === undefined || result === mode);
        }).length;
        const isOwed =
          isFinal(name, workloadParams) &&
          isPossible(kind, cluster) &&
          (mode === undefined || hasMode(cluster, mode));
        return isOwed || count > 0 ? count : undefined;
      },
    }),
  ),
);
