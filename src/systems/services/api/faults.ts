/** The faults of an API: for all its calls during a while, and for one call of a case. */
import { required } from '../../../base/assert.ts';
import { counted } from '../../../base/counted.ts';
import { now, sleep, type Task, type Timers } from '../../../base/task.ts';
import type { FaultSite, FaultSteps } from '../../../harness/interfaces/fault-kind.ts';
import type { CallFaults, ServiceSite } from '../../../harness/interfaces/running-service.ts';
import { type ServiceFaultRow, serviceFaultRows } from '../../../harness/nemesis/service-faults.ts';
import { API_FAULTS, type ApiFault, Disturbance } from './disturbance.ts';
import type { Provider } from './provider.ts';

/** A running service with these faults. */
export interface Disturbable {
  readonly site: ServiceSite;
  readonly provider: Provider;
}

/** How long a fault waits for a call to affect. */
const CATCH_MS = 3000;
const POLL_MS = 20;
/** A call that has left its node is at the API by then, unless its connection has broken. */
const ARRIVAL_MS = 1000;
const NAMES = Object.keys(API_FAULTS) as ApiFault[];

function* until(timers: Timers, isDone: () => boolean, limitMs = Infinity): Task {
  for (let waitedMs = 0; !isDone() && waitedMs < limitMs; waitedMs += POLL_MS)
    yield* sleep(timers, POLL_MS);
}

/** Releases what the fault holds back. A webhook may then wait for a node that another fault has paused. */
function* end({ site, provider }: Disturbable, disturbance: Disturbance): Task {
  if (provider.disturbance === disturbance) provider.disturbance = undefined;
  yield* site.group.call(async () => disturbance.end());
  yield* until(site.world, () => !disturbance.isBusy, CATCH_MS);
}

function stepsOf(fault: ApiFault, name: string, { world }: FaultSite): FaultSteps {
  const api = required(world.services, 'the services').get(name) as unknown as Disturbable;
  const disturbance = new Disturbance(fault);
  const { text, isOfWebhooks } = API_FAULTS[fault];
  const what = isOfWebhooks ? 'webhook' : 'call';
  const steps: FaultSteps = {
    evidence: `${name} ${text}`,
    *start() {
      api.provider.disturbance = disturbance;
      yield* until(world, () => disturbance.count > 0, CATCH_MS);
      if (disturbance.count > 0) return;
      steps.isMissed = true;
      steps.evidence = `${name} had no ${what} that the fault could affect`;
    },
    *heal() {
      yield* end(api, disturbance);
      if (steps.isMissed !== true) steps.evidence += ` (${counted(disturbance.count, what)})`;
    },
    verify: () => now(api.provider.disturbance === disturbance),
  };
  return steps;
}

/** The faults of any link, except `late-reply`, which `late-response` replaces. */
export function faultRows(hasWebhook: boolean): Map<string, ServiceFaultRow> {
  const ofLinks = Object.entries<ServiceFaultRow>(serviceFaultRows).filter(
    ([fault, { on }]) => on === 'links' && fault !== 'late-reply',
  );
  const rows = new Map(ofLinks);
  for (const fault of NAMES) {
    const { text, isOfWebhooks } = API_FAULTS[fault];
    if (isOfWebhooks && !hasWebhook) continue;
    rows.set(fault, {
      on: 'servers',
      title: `the API ${text}`,
      occasion: 'phases',
      tags: isOfWebhooks ? ['slow-steps'] : ['refuses', 'slow-steps'],
      effect: (_, name) => ({
        nodes: [],
        injections: [],
        expectations: [],
        steps: (site) => stepsOf(fault, name, site),
      }),
    });
  }
  return rows;
}

export function callFaultsOf(api: Disturbable, timeoutMs: number): CallFaults {
  const { site, provider } = api;
  return {
    at(route) {
      const count = provider.webhookCounts.get(route) ?? 0;
      const least = (fault: ApiFault): number =>
        Number(API_FAULTS[fault].isOfWebhooks) + Number(fault === 'reordered-webhooks');
      const fit = NAMES.filter((fault) => count >= least(fault));
      return fit.map((name) => ({ name, isLasting: name === 'late-webhook' }));
    },
    inject(fault, route) {
      const disturbance = new Disturbance(fault as ApiFault, route);
      const startNs = site.world.nowNs();
      provider.disturbance = disturbance;
      return {
        text: `${site.name} ${API_FAULTS[disturbance.fault].text}`,
        *end() {
          yield* until(site.world, () => provider.disturbance !== disturbance, ARRIVAL_MS);
          const leftMs = timeoutMs - (site.world.nowNs() - startNs) / 1e6;
          yield* until(site.world, () => !disturbance.isBusy, leftMs);
          yield* end(api, disturbance);
        },
      };
    },
  };
}
