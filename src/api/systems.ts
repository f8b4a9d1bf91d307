/** `umpire/systems`: the built-in systems, and the checks that are specific to one. */

// The programs of a workload may make ZooKeeper's calls, which this module adds to their type.
export type {} from '../client/core/program.ts';
export { simulateNode } from '../systems/maelstrom/simulate.ts';
export { registry } from '../systems/registry/system.ts';
export { checkServers } from '../systems/zookeeper/checkers/server-checks.ts';
export { checkZooKeeper, judgeZooKeeper } from '../systems/zookeeper/contract/contract.ts';
export { parseJournal } from '../systems/zookeeper/contract/journal/journal-format.ts';
export { SessionCollector } from '../systems/zookeeper/contract/journal/sessions.ts';
export type { Evidence as ZooKeeperEvidence } from '../systems/zookeeper/facts/evidence.ts';
export { serverCommand } from '../systems/zookeeper/hosts/server-command.ts';
export { zookeeper } from '../systems/zookeeper/system.ts';
