/** Experiments on the commands with which people run servers and look into them (claims O1, O2). */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { projectRoot } from '../build/installation.ts';
import { toText, zk } from '../client/core/zk.ts';
import { processState } from '../harness/world/real/process-state.ts';
import type { Host, Program } from '../program/program.ts';
import { findFirstPort } from '../server/runtime/net/free-ports.ts';
import { awaited, type Ensemble, type Script } from './ensemble.ts';
import type { Experiment } from './experiment.ts';
import type { Observations } from './observations.ts';

const PROGRAM = join(projectRoot, 'tools/scripts/start.js');

interface Printed {
  readonly exitCode: number;
  /** What the command printed with `--json`. */
  readonly json: unknown;
}

/** Runs `umpire` as a user does. */
function* umpire(...words: readonly string[]): Script<Printed> {
  return yield* awaited(
    new Promise<Printed>((resolve, reject) => {
      execFile(process.execPath, [PROGRAM, ...words], (error, output) => {
        const exitCode = error === null ? 0 : Number(error.code);
        if (output === '') reject(error ?? new Error(`nothing printed: umpire ${words.join(' ')}`));
        else resolve({ exitCode, json: JSON.parse(output) });
      });
    }),
  );
}

interface Status {
  readonly servers: readonly { readonly pid?: number; readonly mode: string }[];
}

const SERVERS = 3;
/** `server start` derives the ports for clients, for the quorum and for elections from `--port`. */
const PORT_OFFSETS = [0, 1, 2, 100, 101, 102, 200, 201, 202];

/** The commands have servers of their own, because those of the experiment belong to the harness. */
function* startAndStop(ensemble: Ensemble, see: Observations): Script<void> {
  const directory = mkdtempSync(join(tmpdir(), 'umpire-operation-'));
  const [, second = '', third = ''] = [1, 2, 3].map((sid) =>
    join(directory, `server-${sid}`, 'zoo.cfg'),
  );
  function* status(path = directory): Script<Status['servers']> {
    return ((yield* umpire('server', 'status', path, '--json')).json as Status).servers;
  }
  const serving = function* (count: number): Script<boolean> {
    const modes = (yield* status()).map(({ mode }) => mode);
    const followers = modes.filter((mode) => mode === 'follower').length;
    return modes.includes('leader') && followers === count - 1;
  };
  try {
    const port = yield* awaited(findFirstPort('127.0.0.1', PORT_OFFSETS));
    const options = ['--servers', `${SERVERS}`, '--port', `${port}`];
    yield* umpire('server', 'start', directory, '--json', ...options);
    see.stated('one command starts all servers', yield* serving(SERVERS));
    const pids = (yield* status()).map(({ pid = 0 }) => pid);
    see.stated('the state names the processes', pids.every(isAlive));

    yield* umpire('server', 'stop', second, '--json');
    const [stopped] = yield* status(second);
    const isAlone = stopped?.mode === 'stopped' && !isAlive(pids[1] ?? 0);
    see.stated('a command stops one server', isAlone);
    const others = () => serving(SERVERS - 1);
    see.stated('the other servers go on', yield* ensemble.until(others));
    yield* umpire('server', 'start', second, '--json');
    see.stated('a command starts one server', yield* ensemble.until(() => serving(SERVERS)));

    // The pid 0 would mean our own process group.
    if (pids[2]) process.kill(pids[2], 'SIGKILL');
    const isSeen = yield* ensemble.until(function* () {
      return (yield* status(third))[0]?.mode === 'stopped';
    });
    see.stated('the state shows that a server has crashed', isSeen);
  } finally {
    yield* umpire('server', 'stop', directory, '--json');
  }
  const modes = (yield* status()).map(({ mode }) => mode);
  const areStopped = modes.every((mode) => mode === 'stopped');
  see.stated('one command stops all servers', areStopped);
  rmSync(directory, { recursive: true });
}

/** The signal 0 would also reach a zombie, which stays until the init of the machine collects it. */
function isAlive(pid: number): boolean {
  return processState(pid) !== 'dead';
}

/** A client of the harness reads what the commands wrote, and writes what they read. */
function* basicCommands(ensemble: Ensemble, see: Observations): Script<void> {
  ensemble.externals.set('servers', (_, __, servers) => servers);
  /** Commands may take longer than a session without requests lives, so each question has a session of its own. */
  const ask = function* <T>(program: Program<T>): Script<T> {
    const client = ensemble.client();
    yield* client.ask(zk.sync('/'));
    return yield* client.ask(program);
  };
  const hosts = (yield* ask(zk.external('servers', null))) as readonly Host[];
  // Each command has its own session. They all go to one server, so that `sync` counts for the next one.
  const address = hosts.map(({ host, port }) => `${host}:${port}`).slice(0, 1);
  const shell = (...words: string[]) => umpire('client', '--json', ...address, ...words);
  const text = function* (): Script<string | null> {
    return toText((yield* ask(zk.getData('/shell'))).data);
  };

  const { exitCode } = yield* shell('create', '/shell', 'one');
  see.stated('create makes a node', exitCode === 0 && (yield* text()) === 'one');
  yield* shell('set', '/shell', 'two');
  see.stated('set replaces its data', (yield* text()) === 'two');
  yield* ask(zk.setData('/shell', 'three'));
  yield* ask(zk.create('/shell/child'));
  yield* shell('sync', '/shell');
  const { json: data } = yield* shell('get', '/shell');
  see.stated('get prints its data', (data as { data?: string }).data === 'three');
  const { json: list } = yield* shell('ls', '/shell');
  see.stated('ls lists its children', `${(list as { children?: string[] }).children}` === 'child');
  const refused = yield* shell('delete', '/shell');
  see.stated('delete refuses a node with children', refused.exitCode !== 0);
  yield* shell('delete', '/shell/child');
  yield* shell('delete', '/shell');
  const { stat } = yield* ask(zk.exists('/shell'));
  see.stated('delete removes a node', stat === null);
}

export const operationExperiments: readonly Experiment[] = [
  {
    claim: 'O1',
    title: 'one server and all servers are started, stopped and shown',
    worlds: ['process'],
    nodes: 1,
    script: startAndStop,
    startsPrograms: true,
  },
  {
    claim: 'O2',
    title: 'the shell and another client see the same nodes',
    worlds: ['process'],
    nodes: 3,
    script: basicCommands,
    startsPrograms: true,
  },
];
