/** The guarantee: messages may be lost during a fault, but afterwards a subscriber hears its channel again. */
import { defineWorkload } from 'umpire/harness';
import { postgres, redis } from 'umpire/services';
import { ofLibrary, remote, systemOf } from './glue.mjs';
import { nats, server } from './services.mjs';

const db = (ofLibrary({ mqtt: () => server('mqtt'), nats, 'pg-listen': postgres }) ?? redis)();

export const workload = defineWorkload(systemOf('pubsub', db), {
  name: 'pubsub',
  draw: (_random, id) => ({ f: 'hear', value: id }),
  final: [{ f: 'hear', value: -1 }],
  operations: remote('hear'),
  // The guarantee is only about progress, which Umpire judges by itself.
  check() {},
});
