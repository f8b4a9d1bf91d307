/** The guarantee: a crash or a power loss takes at most the documents that came after the last compaction. */
import assert from 'node:assert';
import { defineWorkload } from 'umpire/harness';
import { remote, systemOf } from './glue.mjs';

export const workload = defineWorkload(systemOf('documents', undefined, { disk: 'ordered' }), {
  name: 'documents',
  draw: (random, id) => (random.chance(100) ? { f: 'compact' } : { f: 'insert', value: id }),
  final: [{ f: 'compact' }],
  // Each node has a file of its own, so there is nothing to catch up with.
  catchUpMs: 0,
  operations: remote('insert', 'compact'),
  check(operations) {
    const done = operations.filter(
      ({ f, completion }) => f === 'compact' && completion?.type === 'ok',
    );
    for (const { invoke, completion } of done) {
      const { node, documents } = completion.value;
      for (const other of done) {
        const { index, value } = other.completion;
        if (index > invoke.index || value.node !== node) continue;
        assert(
          documents >= value.documents,
          `node ${node} has ${documents} of ${value.documents} compacted documents`,
        );
      }
    }
  },
});
