/** The checks of ZooKeeper's contract, with the former name of `zookeeper-value-order`. */
import type { CheckResult } from '../../checker/verdict.ts';
import * as current from '../../systems/zookeeper/contract/contract.ts';

const formerName = (name: string): string =>
  name === 'zookeeper-value-order' ? 'zookeeper-twin' : name;
const renamed = (result: CheckResult): CheckResult => ({
  ...result,
  checker: formerName(result.checker),
});

/** @deprecated Import it from `umpire/systems`. */
export const contractChecks: readonly string[] = current.contractChecks.map(formerName);
/** @deprecated Import it from `umpire/systems`. */
export const checkZooKeeper: typeof current.checkZooKeeper = (...args) =>
  current.checkZooKeeper(...args).map(renamed);
/** @deprecated Import it from `umpire/systems`. */
export const judgeZooKeeper: typeof current.judgeZooKeeper = (...args) =>
  current.judgeZooKeeper(...args).map(renamed);
