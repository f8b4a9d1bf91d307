/** The workloads by name. */
import type { Workload } from '../src/harness/interfaces/workload.ts';
import { configuration } from './configuration/workload.ts';
import { coordination } from './coordination/workload.ts';
import { counter } from './counter/workload.ts';
import { discovery } from './discovery/workload.ts';
import { election } from './election/workload.ts';
import { hotStandby } from './hot-standby/workload.ts';
import { lock } from './lock/workload.ts';
import { protocol } from './protocol/workload.ts';
import { queue } from './queue/workload.ts';
import { readWriteLock } from './read-write-lock/workload.ts';
import { register } from './register/workload.ts';
import { registration } from './registration/workload.ts';
import { snowflake } from './snowflake/workload.ts';
import { tree } from './tree/workload.ts';
import { uniqueIds } from './unique-ids/workload.ts';

/** The workloads of ZooKeeper by name. */
export const workloads: ReadonlyMap<string, Workload> = new Map(
  [
    register,
    lock,
    counter,
    readWriteLock,
    election,
    registration,
    discovery,
    configuration,
    queue,
    uniqueIds,
    snowflake,
    hotStandby,
    coordination,
    tree,
    protocol,
  ].map((workload) => [workload.name, workload] as const),
);
