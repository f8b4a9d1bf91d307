/** Locks, counters and registration on one ensemble, with registers, large values and pipelined requests beside them. */

import { combineWorkloads } from '../../src/harness/define/combine-workloads.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { bulk } from '../bulk/workload.ts';
import { counter } from '../counter/workload.ts';
import { lock } from '../lock/workload.ts';
import { register } from '../register/workload.ts';
import { registration } from '../registration/workload.ts';

/** Each server has a client that cannot leave it. So every side of a partition gets writes. */
const pinnedRegister: Workload = {
  ...register,
  plan(params) {
    const drawn = register.plan({ ...params, concurrency: params.nodes });
    const clients = drawn.clients.map(({ id, ops }) => ({ id, node: id + 1, ops }));
    return { ...drawn, clients };
  },
};

const combined = combineWorkloads(
  {
    name: 'mixed',
    title: 'Locks, counters, registration, registers, large values and pipelined requests at once',
  },
  [lock, counter, registration, pinnedRegister, bulk],
);

/** Each part gets half of the clients that the plan asks for, and at least two. */
export const mixed: Workload = {
  ...combined,
  plan(params) {
    const concurrency = Math.max(2, Math.ceil(params.concurrency / 2));
    const { clients, workloadParams } = combined.plan({ ...params, concurrency });
    return { clients, workloadParams: { ...workloadParams, largeRequests: 'large-write' } };
  },
};
