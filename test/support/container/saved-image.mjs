// A test file: a program in a container saves a file in place, and says what it finds at its start.
import { checkStats } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const PROGRAM = `const file = '/data/value';
  if (fs.existsSync(file)) console.log('found', fs.statSync(file).size, 'bytes');
  http.createServer((_, reply) => reply.end(fs.writeFileSync(file, 'whole'))).listen(8000);`;

const system = defineSystem({
  name: 'saved',
  image: process.env.IMAGE,
  ports: { client: 8000 },
  program: () => ({ command: ['sh', '-c', 'node -e "$0"; exit', PROGRAM], dataPath: '/data' }),
  open: ({ host, ports }) => `http://${host}:${ports.client}`,
});

export const workload = defineWorkload(system, {
  name: 'saves',
  draw: () => ({ f: 'write' }),
  operations: { write: async (url) => void (await (await fetch(url)).text()) },
  check: checkStats,
  script: [3, 1, 1].map((afterChanges) => ({ fault: 'kill', afterMs: 500, forMs: 50, awaitsService: true, params: { afterChanges } })),
});

export const options = { nodes: 1, concurrency: 1, timeLimit: '2s' };
