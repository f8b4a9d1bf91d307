/** The guarantee: messages may be lost during a fault, but afterwards a subscriber hears its channel again. */
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { remote, systemOf } from './glue.mjs';

export const workload = defineWorkload(systemOf('pubsub', redis()), {
  name: 'pubsub',
  draw: (_random, id) => ({ f: 'hear', value: id }),
  final: [{ f: 'hear', value: -1 }],
  operations: remote('hear'),
  // The guarantee is only about progress, which Umpire judges by itself.
  check() {},
});
