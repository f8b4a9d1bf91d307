/** Checks `uses` of a system's definition, and passes the services' addresses on to its functions. */

import type { FaultKind } from '../interfaces/fault-kind.ts';
import type { NodeAddress } from '../interfaces/node-address.ts';
import type { NodeStart } from '../interfaces/nodes.ts';
import type { UsedService } from '../interfaces/used-service.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { HarnessError } from '../support/harness-error.ts';

/** The faults of all services. Throws a HarnessError if `uses` is not what it has to be. */
export function faultsOfUsed(
  system: string,
  uses: Readonly<Record<string, UsedService>>,
): readonly FaultKind[] {
  const invalid = (what: string, next: string): HarnessError =>
    new HarnessError('definition-invalid', `\`uses\` of the system ${system} ${what}`, next);
  return Object.entries(uses).flatMap(([name, service]) => {
    if (typeof service?.start !== 'function' || Array.isArray(uses)) {
      throw invalid(
        'must be an object of services by their names',
        "Write uses: { NAME: SERVICE() }, with a function from 'umpire/services'.",
      );
    }
    const isTaken = ['count', 'variant'].includes(name) || isBuiltInName(name);
    if (isTaken || !/^[a-z]\w*$/i.test(name)) {
      throw invalid(
        `cannot have the name ${JSON.stringify(name)}`,
        'Choose one word that is not count, variant or the name of a fault.',
      );
    }
    const { hostName } = service;
    if (Object.values(uses).find((one) => one?.hostName === hostName) !== service && hostName)
      throw invalid(`has two services for ${hostName}`, 'Put all its routes into one service.');
    return service.faults(name).map((kind) => ({ ...kind, service: name }));
  });
}

/** `start` is not copied, because it records whether the program reads it. */
export function withAccess(start: NodeStart, { uses }: NodeAddress): NodeStart {
  return {
    ...uses,
    get count() {
      return start.count;
    },
    get variant() {
      return start.variant;
    },
  };
}
