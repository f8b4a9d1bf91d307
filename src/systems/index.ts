/** The documented names of `umpire/systems`: the systems that the harness can test, and the checks that are specific to one. */

export { simulateNode } from './maelstrom/simulate.ts';
export { registry } from './registry/system.ts';
export { checkServers } from './zookeeper/checkers/server-checks.ts';
export { checkZooKeeper, judgeZooKeeper } from './zookeeper/contract/contract.ts';
export { parseJournal } from './zookeeper/contract/journal/journal-format.ts';
export { SessionCollector } from './zookeeper/contract/journal/sessions.ts';
export type { Evidence as ZooKeeperEvidence } from './zookeeper/facts/evidence.ts';
export { serverCommand } from './zookeeper/hosts/server-command.ts';
export { makeUmpireServer } from './zookeeper/nodes/umpire.ts';
export { umpireProcesses, zookeeper } from './zookeeper/system.ts';
