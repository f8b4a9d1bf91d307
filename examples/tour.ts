/** A server, a client, a checker and the harness in one program: `node tour.ts`. */
import { createServer, toText, ZooKeeper } from 'umpire';
import { check, historyOf, registerModel } from 'umpire/checker';
import { generatePlan, runSimulated } from 'umpire/harness';
import { lock } from 'umpire/workloads';

// A server in this process, and a client of it.
const server = await createServer();
const client = await ZooKeeper.connect(server.connectString);
await client.create('/greeting', 'hello');
const { data } = await client.getData('/greeting');
console.log(`server and client: ${toText(data)}`);
await client.close();
await server.close();

// A history that no register can have: it was written once, and then read as something else.
const history = historyOf([
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 1, type: 'invoke', f: 'read' },
  { process: 1, type: 'ok', f: 'read', value: 2 },
]);
console.log(`checker: ${check(history, registerModel()).verdict}`);

// Three servers, simulated, while one after the other is killed.
const plan = generatePlan({
  seed: '5eed',
  workload: lock,
  nemesis: ['kill'],
  nodes: 3,
  concurrency: 4,
  timeLimitMs: 5_000,
  world: 'simulation',
});
const { result } = runSimulated(plan, lock, {
  now: () => Date.now(),
  commit: null,
});
console.log(`harness: ${result.verdict}`);
