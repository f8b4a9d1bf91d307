/** The guarantee: every request ends, with an error or with its own reply. */
import assert from 'node:assert';
import { defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { ofLibrary, remote, systemOf } from './glue.mjs';
import { server } from './services.mjs';

const kind = ofLibrary({
  'conda-aiohttp': 'http-sized',
  'conda-urllib3': 'http-sized',
  'node-fetch': 'http',
  grpc: 'grpc',
  'socket.io': 'socket.io',
});
const db = kind ? server(kind) : redis();

export const workload = defineWorkload(systemOf('replies', db), {
  name: 'replies',
  draw: (random, id) => ({
    f: 'echo',
    value: Array.from({ length: random.int(1, 4) }, (_, part) => `part ${part} of request ${id}`),
  }),
  final: [{ f: 'echo', value: ['the last request'] }],
  operations: remote('echo'),
  check(operations) {
    for (const { invoke, completion } of operations) {
      if (completion?.type === 'ok') assert.deepStrictEqual(completion.value, invoke.value);
    }
  },
});
