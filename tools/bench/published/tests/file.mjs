/** The guarantee: a file is always one whole version. It need not be the newest after a crash or a power loss. */
import assert from 'node:assert';
import { defineWorkload } from 'umpire/harness';
import { remote, systemOf } from './glue.mjs';

export const workload = defineWorkload(systemOf('file', undefined, { disk: 'ordered' }), {
  name: 'file',
  draw: (random, id) =>
    random.chance(500) ? { f: 'read' } : { f: 'write', value: JSON.stringify({ version: id }) },
  final: [{ f: 'read' }],
  // Each node has a file of its own, so there is nothing to catch up with.
  catchUpMs: 0,
  operations: remote('write', 'read'),
  check(operations) {
    const writes = operations.filter(({ f }) => f === 'write');
    const written = new Set(writes.map(({ invoke }) => invoke.value));
    for (const { f, completion } of operations) {
      if (f !== 'read' || completion?.type !== 'ok' || completion.value === null) continue;
      assert(written.has(completion.value), `nobody wrote ${JSON.stringify(completion.value)}`);
    }
  },
});
