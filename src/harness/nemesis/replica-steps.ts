/** The steps of the faults that need a service with a second server. */
import { required } from '../../base/assert.ts';
import { now, until } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { FaultContext, FaultSteps } from '../interfaces/fault-kind.ts';
import type { ServiceTarget } from '../interfaces/service-program.ts';
import type { World } from '../interfaces/world.ts';
import { SERVICE_START_MS } from './own-steps.ts';

interface Scene extends FaultContext {
  readonly name: string;
  readonly service: ServiceTarget;
  readonly world: World;
}

/** The probe of a slow link waits this much longer than its round trip should take. */
const SPARE_MS = 1000;

export function lagSteps({ name, service, params }: Scene): FaultSteps {
  const { link } = required(service.replicas, 'the replicas of the service');
  const delayMs = Number(params.delayMs);
  return {
    evidence: `the replicas of ${name} get each change ${delayMs} ms late`,
    start: () => now(link.setDelay(delayMs)),
    heal: () => now(link.setDelay(0)),
    *verify() {
      const tripMs = yield* until<number>((done) => link.roundTrip(2 * delayMs + SPARE_MS, done));
      if (tripMs === Infinity) throw new Error('the link of the replicas is silent');
      return tripMs >= delayMs;
    },
  };
}

export function promotionSteps({ name, service, params, nodes, world }: Scene): FaultSteps {
  const replicas = required(service.replicas, 'the replicas of the service');
  const steps: FaultSteps = {
    evidence: '',
    restartsService: true,
    timeoutMs: SERVICE_START_MS,
    *start() {
      const done = yield* replicas.promote(Number(params.lagMs), nodes, world.nowNs());
      if (steps.isMissed !== true) steps.evidence = `${name} ${done}`;
    },
    heal: () => replicas.rejoin(),
    *verify() {
      const { hasPrimary, areAllFollowing } = yield* replicas.roles();
      if (!hasPrimary) throw new Error(`${name} has no primary`);
      return !areAllFollowing;
    },
  };
  return steps;
}

export function whyNoStandby(name: string, service: ServiceTarget): string | undefined {
  if (service.failover !== undefined) return undefined;
  return `${name} runs in a container, and Umpire can start a standby only for a server on this host`;
}

export function failoverSteps({ name, service, world }: Scene): FaultSteps {
  /** Present when it has a standby. */
  let failover: ServiceTarget['failover'];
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
      if (steps.isMissed === true) return;
      const why = whyNoStandby(name, service);
      if (why !== undefined) return miss(why);
      try {
        yield* required(service.failover, 'the failover').prepare();
      } catch (error) {
        return miss(`${name} cannot have a standby: ${messageOf(error)}`);
      }
      failover = required(service.failover, 'the failover');
      const done = yield* failover.start(world.nowNs());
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

/** A fault of the server is over when its replicas are up to date. Otherwise a final read could take a late write for a lost one. */
export function withCatchUp(steps: FaultSteps, service: ServiceTarget): FaultSteps {
  const { heal } = steps;
  steps.heal = function* () {
    if (heal !== undefined) yield* heal();
    if (service.catchUp !== undefined) yield* service.catchUp();
  };
  return steps;
}
