/** `umpire test --connect`: the options for a cluster that already runs. */

import { randomBytes } from 'node:crypto';
import { hostPort } from '../../../base/host-port.ts';
import { type ConnectString, parseConnectString } from '../../../client/connect-string.ts';
import type { RunningCluster } from '../../../harness/plan/plan.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { TEST_PREFIX } from '../../../systems/zookeeper/hosts/test-prefix.ts';

export const connectOptions = {
  connect: {
    flags: '--connect <addresses>',
    about: 'test a running cluster: the host:port of every node, separated by commas',
  },
  path: {
    flags: '--path <path>',
    about: `with --connect: the znode under which a ZooKeeper test works; default: /${TEST_PREFIX}…`,
  },
  kill: { flags: '--kill <command>', about: 'with --connect: shell command that kills {node}' },
  start: {
    flags: '--start <command>',
    about:
      'with --kill: shell command that restarts {node}; default: wait for the node to restart by itself',
  },
  pause: { flags: '--pause <command>', about: 'with --connect: shell command that pauses {node}' },
  resume: { flags: '--resume <command>', about: 'with --pause: shell command that resumes {node}' },
};
export type ConnectOptions = { readonly [Name in keyof typeof connectOptions]?: string };

/** `hasPaths`: the test keeps its data below a path of its own, as in ZooKeeper. */
export function parseRunning(
  options: ConnectOptions & { readonly nodes?: string; readonly world?: string },
  hasPaths: boolean,
): RunningCluster | undefined {
  const { connect, path, kill, start, pause, resume } = options;
  checkTogether(options, hasPaths);
  if (connect === undefined) return undefined;
  const { hosts, chroot } = parse(connect, '--connect');
  if ((pause === undefined) !== (resume === undefined)) {
    throw new UsageError({
      code: 'half-a-fault',
      what: '--pause and --resume belong together.',
      next: 'Give both or none of them.',
    });
  }
  const nodes = hosts.map(({ host, port }) => hostPort(host, port));
  const commands = Object.entries({ kill, start, pause, resume }).filter(([, text]) => {
    return text !== undefined;
  });
  const running = { nodes, commands: Object.fromEntries(commands) as RunningCluster['commands'] };
  if (!hasPaths) return running;
  const { chroot: own } = parse(
    `host${path ?? `/${TEST_PREFIX}${randomBytes(4).toString('hex')}`}`,
    '--path',
  );
  if (path?.startsWith('/') === false || own === '/') {
    throw new UsageError({
      code: 'bad-path',
      what: `--path ${path} is not a node for the test.`,
      next: 'Write a path that does not exist yet, such as /umpire-test.',
    });
  }
  return { ...running, path: `${chroot === '/' ? '' : chroot}${own}` };
}

function checkTogether(
  options: ConnectOptions & { readonly nodes?: string; readonly world?: string },
  hasPaths: boolean,
): void {
  const isRunning = options.connect !== undefined;
  const wrong = isRunning
    ? (['nodes', 'world', ...(hasPaths ? [] : (['path'] as const))] as const)
    : (['path', 'kill', 'start', 'pause', 'resume'] as const);
  const found = wrong.find((name) => options[name] !== undefined);
  if (found === undefined) return;
  throw new UsageError({
    code: 'options-apart',
    what: `--${found} ${isRunning ? 'does not go with' : 'needs'} --connect.`,
    next: isRunning ? 'Leave it out.' : 'Name the nodes of the cluster: --connect HOST:PORT,…',
  });
}

function parse(text: string, option: string): ConnectString {
  try {
    return parseConnectString(text);
  } catch (error) {
    throw new UsageError({
      code: 'bad-address',
      what: `${option} cannot be read.`,
      why: (error as TypeError).message,
    });
  }
}
