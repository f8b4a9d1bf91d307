/** The guarantee: messages may be lost during a fault, but afterwards a subscriber hears its channel again. */
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres, redis } from 'umpire/services';
import { environment } from '../programs/library.mjs';
import { isPython, ofLibrary, remote, systemOf } from './glue.mjs';
import { nats, server } from './services.mjs';

const db = (ofLibrary({ mqtt: () => server('mqtt'), nats, 'pg-listen': postgres }) ?? redis)();
const system = isPython
  ? systemOf('pubsub', db)
  : defineSystem({ module: '../programs/pubsub.mjs', uses: { db }, environment });
export const workload = defineWorkload(system, {
  name: 'pubsub',
  draw: (_random, id) => ({ f: 'hear', value: id }),
  final: [{ f: 'hear', value: -1 }],
  ...(isPython && { operations: remote('hear') }),
  check() {}, // The guarantee is only about progress, which Umpire judges by itself.
});
