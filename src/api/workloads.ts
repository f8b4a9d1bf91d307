/** `umpire/workloads`: the workloads of ZooKeeper. */

export { configuration } from '../../workloads/configuration/workload.ts';
export { coordination } from '../../workloads/coordination/workload.ts';
export { counter } from '../../workloads/counter/workload.ts';
export {
  discovery,
  discoveryOn,
  type ServiceRegistry,
} from '../../workloads/discovery/workload.ts';
export { election } from '../../workloads/election/workload.ts';
export { hotStandby } from '../../workloads/hot-standby/workload.ts';
export { workloads } from '../../workloads/index.ts';
export { lock } from '../../workloads/lock/workload.ts';
export { queue } from '../../workloads/queue/workload.ts';
export { readWriteLock } from '../../workloads/read-write-lock/workload.ts';
export { register } from '../../workloads/register/workload.ts';
export { registration } from '../../workloads/registration/workload.ts';
export { snowflake } from '../../workloads/snowflake/workload.ts';
export { tree } from '../../workloads/tree/workload.ts';
export { uniqueIds } from '../../workloads/unique-ids/workload.ts';
// The programs of a workload may make ZooKeeper's calls, which this module adds to their type.
export type {} from '../client/core/program.ts';
