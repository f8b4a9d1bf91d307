/** The faults that a service brings itself: those that need commands of its server, and those of its replicas. */
import { required } from '../../base/assert.ts';
import { now } from '../../base/task.ts';
import { failureMessageOf } from '../../base/thrown.ts';
import type {
  FaultContext,
  FaultSite,
  FaultSteps,
  Series,
} from '../../harness/interfaces/fault-kind.ts';
import { builtIn } from '../../harness/nemesis/faults.ts';
import { SERVICE_START_MS } from '../../harness/nemesis/own-steps.ts';
import {
  ANY,
  DELAY_MS,
  PARTITION_OF_SERVERS,
  type ServiceFaultRow,
} from '../../harness/nemesis/service-faults.ts';
import type { Cluster } from './cluster.ts';
import type { Errors } from './description.ts';
import { errorSteps } from './error-steps.ts';

/** What a service has beyond any program. */
export interface DatabaseAbilities {
  readonly errors?: Errors | undefined;
  /** The fault for which it gets a standby, unless it has commands for that fault. */
  readonly standbyFor?: 'failover' | 'switchover' | undefined;
  readonly hasReplicas?: boolean;
  /** Present if its servers replace a leader that they cannot reach within this time. */
  readonly electionMs?: number | undefined;
  readonly isInContainer: boolean;
}

type Properties = Omit<ServiceFaultRow, 'on' | 'effect'>;
type MakeSteps = (name: string, site: FaultSite, context: FaultContext) => FaultSteps;

/** A client has to reconnect in this time. */
const FAILOVERS: Series = { turns: 1, holdMs: [2000, 3000], load: 'light', isLasting: true };
/** A consumer has to poll in this time. The stalled transaction may also be its own, so there are several. */
const STALLS: Series = { turns: 4, holdMs: [300, 1400], load: 'steady' };
/** A client has to write and then read in this time. */
const LAGS: Series = { turns: 2, holdMs: [1500, 2500], load: 'steady' };
/** Clients reach the new primary in this time, while it has no replica. */
const PROMOTIONS: Series = { turns: 1, holdMs: [1000, 2000], load: 'steady' };

const refusing = (title: string): Properties => ({
  title,
  occasion: 'phases',
  tags: ['refuses', 'slow-steps'],
});

/** The names that have a meaning for all databases. */
const WELL_KNOWN: ReadonlyMap<string, Properties> = new Map([
  ['read-only', refusing('the service refuses writes for a while')],
  ['cancel', refusing('the service cancels the statements that wait')],
  ['terminate', refusing('the service ends all sessions')],
  ['conflict', refusing('another transaction has written the newest data, and is not committed')],
  ['step-down', refusing('the leader of the service hands over to another server')],
  ['deadlock', refusing('the service rolls back a transaction in a deadlock')],
  ['lock-timeout', refusing('statements time out while they wait for locked rows')],
  ['full', refusing('the service has no connection or no memory left')],
  [
    'failover',
    {
      ...refusing(
        'the sessions end, and those that replace them reach a server that is no longer the primary',
      ),
      series: FAILOVERS,
    },
  ],
  [
    'stall',
    {
      ...refusing('a transaction stalls in its commit, while later ones overtake it'),
      tags: ['slow-steps'],
      series: STALLS,
    },
  ],
  [
    'switchover',
    {
      ...refusing('the primary becomes a replica and keeps its sessions, as in a hosted service'),
      series: FAILOVERS,
    },
  ],
]);

const withSteps = (properties: Properties, makeSteps: MakeSteps): ServiceFaultRow => ({
  ...properties,
  on: 'servers',
  effect: (context, name) => ({
    nodes: [],
    injections: [],
    expectations: [],
    steps: (site) => makeSteps(name, site, context),
  }),
});

const LAG: ServiceFaultRow = {
  on: 'servers',
  title: 'the replicas of the service fall behind its primary',
  tags: ['slow-steps'],
  series: LAGS,
  params: { delayMs: DELAY_MS },
  draw: (prng) => ({ target: ANY, params: { delayMs: prng.int(300, 1000) } }),
  effect: builtIn('slow-links').effect,
};

const PROMOTE = withSteps(
  {
    title:
      'the primary of the service dies, and a replica that may lack its last writes is promoted',
    tags: ['slow-steps'],
    series: PROMOTIONS,
    params: { lagMs: { least: 0, most: 10_000 } },
    draw: (prng) => ({ target: ANY, params: { lagMs: prng.int(400, 1000) } }),
  },
  promotionSteps,
);

const electedFailover = (electionMs: number): ServiceFaultRow => ({
  on: 'servers',
  title:
    'the leader of the service is cut off from its other servers until they have elected another',
  tags: ['slow-steps'],
  series: PROMOTIONS,
  effect: (context, name) => ({
    ...PARTITION_OF_SERVERS.effect(context, name),
    steps: (site) => electionSteps(name, site, context, electionMs),
  }),
});

export function databaseFaultRows(abilities: DatabaseAbilities): Map<string, ServiceFaultRow> {
  const { errors = {}, standbyFor, hasReplicas = false, electionMs, isInContainer } = abilities;
  const rows = new Map<string, ServiceFaultRow>();
  for (const fault of new Set([...WELL_KNOWN.keys(), ...Object.keys(errors)])) {
    const properties = WELL_KNOWN.get(fault) ?? refusing(`the service has its error ${fault}`);
    const commandsAt = errors[fault];
    const whyMissed = WELL_KNOWN.has(fault)
      ? 'had no waiting statement or session to end'
      : 'had nothing to affect: `start` of the fault returned undefined';
    if (commandsAt !== undefined)
      rows.set(
        fault,
        withSteps(properties, (name, { world }, context) =>
          errorSteps(name, world, context, { commandsAt, whyMissed }),
        ),
      );
    else if (fault === standbyFor) {
      // Few Redis clients survive it by default, and only a hosted server with a replica does this.
      const isRare = fault === 'switchover' && !hasReplicas;
      const whyUnfit = (name: string): string | undefined =>
        isInContainer ? noStandby(name) : undefined;
      rows.set(fault, {
        ...withSteps(properties, (name, site) => failoverSteps(name, site, whyUnfit(name))),
        ...(isRare && { occasion: 'on-request' }),
        whyUnfit,
      });
    }
  }
  if (hasReplicas) rows.set('lag', LAG).set('promote', PROMOTE);
  if (electionMs !== undefined) rows.set('failover', electedFailover(electionMs));
  return rows;
}

const noStandby = (name: string): string =>
  `${name} runs in a container, and Umpire can start a standby only for a server on this host`;

const clusterOf = (name: string, { world }: FaultSite): Cluster =>
  required(world.services, 'the services').get(name) as Cluster;

/** The nemesis starts the old primary at the heal, and the service then makes it a replica. */
function promotionSteps(name: string, site: FaultSite, { params }: FaultContext): FaultSteps {
  const replicas = required(clusterOf(name, site).replicas, 'the replicas of the service');
  const steps: FaultSteps = {
    evidence: '',
    timeoutMs: SERVICE_START_MS,
    *start() {
      steps.evidence = `${name} ${yield* replicas.promote(Number(params.lagMs), site.stopNode)}`;
    },
    *verify() {
      const { hasPrimary, areAllFollowing } = yield* replicas.roles();
      if (!hasPrimary) throw new Error(`${name} has no primary`);
      return !areAllFollowing;
    },
  };
  return steps;
}

function electionSteps(
  name: string,
  site: FaultSite,
  { victims }: FaultContext,
  electionMs: number,
): FaultSteps {
  let isActive = false;
  const steps: FaultSteps = {
    evidence: '',
    timeoutMs: 2 * electionMs,
    *start() {
      isActive = true;
      const successor = yield* clusterOf(name, site).elected.find('leader', electionMs, victims);
      steps.isMissed = successor === undefined;
      steps.evidence = `${name} has elected ${successor?.name ?? 'no other server'}`;
    },
    *heal() {
      isActive = false;
    },
    verify: () => now(isActive),
  };
  return steps;
}

function failoverSteps(name: string, site: FaultSite, whyUnfit: string | undefined): FaultSteps {
  /** Present when it has a standby. */
  let failover: Cluster['failover'];
  let isActive = false;
  const miss = (evidence: string): void => {
    steps.isMissed = true;
    steps.evidence = evidence;
  };
  const steps: FaultSteps = {
    evidence: '',
    timeoutMs: SERVICE_START_MS,
    *start() {
      isActive = true;
      if (whyUnfit !== undefined) return miss(whyUnfit);
      const prepared = required(clusterOf(name, site).failover, 'the failover');
      try {
        yield* prepared.prepare();
      } catch (error) {
        return miss(`${name} cannot have a standby: ${failureMessageOf(error)}`);
      }
      failover = prepared;
      const done = yield* failover.start(site.world.nowNs());
      if (done === undefined) miss(`${name} had no session that the fault could affect`);
      else steps.evidence = `${name} ${done}`;
    },
    *heal() {
      isActive = false;
      if (failover !== undefined) yield* failover.heal();
    },
    verify: () => failover?.isInEffect() ?? now(isActive),
  };
  return steps;
}
