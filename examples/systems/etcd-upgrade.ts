// A script of faults: etcd is upgraded one server after the other. NEW_ETCD is the absolute path of the next version.
import { execFileSync } from 'node:child_process';
import { defineFault, defineSystem, type Node } from 'umpire/harness';
import { call, etcd, registers } from './etcd.ts';

const versionOf = (program: string): string | undefined =>
  /Version: (\S+)/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[1];

const { NEW_ETCD = 'etcd' } = process.env;
const newVersion = versionOf(NEW_ETCD);
if (newVersion === versionOf('etcd')) throw new Error('set NEW_ETCD to the path of a newer etcd');

const upgrade = defineFault<'client'>({
  name: 'upgrade',
  title: 'one server is killed, and starts with the new version',
  async start({ node, stopNode, startNode }) {
    await stopNode(node);
    await startNode(node, NEW_ETCD);
  },
  verify: async ({ node }) => (await call(node, 'maintenance/status', {})).version === newVersion,
});

const system = defineSystem<Node<'client'>, 'client' | 'peer'>({
  ...etcd,
  faults: [upgrade],
  program: (self, all, { variant = 'etcd' }) => ({
    ...etcd.program(self, all),
    command: [variant, '--config-file=etcd.yml'],
  }),
  open: (server) => server,
});

export const workload = registers('register', system, [
  { fault: 'upgrade', target: 1 },
  // Old and new servers have to elect a leader together.
  { fault: 'kill', target: 'leader', forMs: 3000 },
  { fault: 'upgrade', target: 2 },
  { fault: 'upgrade', target: 3 },
]);

export const options = { concurrency: 9 };
