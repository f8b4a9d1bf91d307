/**
 * Experiments on services that are found through ZooKeeper (claims R9, O3). Everything is a process: the servers, the providers, and
 * the gateway of `examples/gateway`, which calls them.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { SourcePatch } from '../build/bundle.ts';
import { zk } from '../client/core/zk.ts';
import { bundleOnce } from '../harness/support/bundles.ts';
import type { Host } from '../program/program.ts';
import { awaited, type Ensemble, type Script } from './ensemble.ts';
import { type Experiment, real } from './experiment.ts';
import type { Observations } from './observations.ts';

const CALLS = 40;
/** Of the programs in `examples/gateway`. */
const SESSION_MS = 4000;
const KEYS = JSON.stringify({
  fast: { name: 'fast', perSecond: 100_000 },
  slow: { name: 'slow', perSecond: 0.001 },
});

/** With this change the gateway has no providers once its session has ended. */
const withoutCache: SourcePatch = {
  file: 'src/client/discovery/node-list.ts',
  find: '        this.#endWatches(() => true);',
  replacement: '        this.#listed([]);',
};

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** A program that has printed the port on which it listens. */
class Program {
  readonly #child: ChildProcess;
  readonly lines: string[] = [];
  port = 0;

  constructor(file: string, servers: string, argument: string) {
    this.#child = spawn(process.execPath, [file, servers, argument], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, KEYS },
    });
  }

  listening(): Promise<this> {
    const { stdout } = this.#child;
    return new Promise((resolve, reject) => {
      this.#child.once('close', (code) => reject(new Error(`a program ended with code ${code}`)));
      if (stdout === null) return;
      createInterface({ input: stdout }).on('line', (line) => {
        const [, port] = /on port (\d+)$/.exec(line) ?? [];
        if (port === undefined) this.lines.push(line);
        else this.port = Number(port);
        if (port !== undefined) resolve(this);
      });
    });
  }

  kill = (): void => {
    this.#child.kill('SIGKILL');
  };

  async get(path = '/orders/7', key = 'fast'): Promise<Answer> {
    const url = `http://127.0.0.1:${this.port}${path}`;
    const reply = await fetch(url, { headers: { 'x-api-key': key } });
    return { status: reply.status, text: await reply.text() };
  }

  async calls(): Promise<readonly Answer[]> {
    const answers: Answer[] = [];
    for (let call = 0; call < CALLS; call++) answers.push(await this.get());
    return answers;
  }
}

/** Starts programs, and ends all of them when the experiment ends. */
class Programs {
  readonly #servers: string;
  readonly #running: Program[] = [];

  constructor(servers: readonly Host[]) {
    this.#servers = servers.map(({ host, port }) => `${host}:${port}`).join(',');
    process.once('exit', this.stop);
  }

  async start(name: 'main' | 'provider', patch?: SourcePatch): Promise<Program> {
    const bugs = patch === undefined ? {} : { bugs: ['without-cache'], patches: () => [patch] };
    const entryPoint = `examples/gateway/${name}.ts`;
    const file = await bundleOnce({ name: `gateway-${name}`, entryPoint, ...bugs });
    const program = new Program(file, this.#servers, name === 'main' ? '0' : 'orders');
    this.#running.push(program);
    return await program.listening();
  }

  stop = (): void => {
    process.off('exit', this.stop);
    for (const program of this.#running) program.kill();
  };
}

function* withPrograms(
  ensemble: Ensemble,
  script: (programs: Programs) => Script<void>,
): Script<void> {
  ensemble.externals.set('servers', (_, __, servers) => servers);
  const servers = yield* ensemble.client().ask(zk.external('servers', null));
  const programs = new Programs(servers as readonly Host[]);
  try {
    yield* script(programs);
  } finally {
    programs.stop();
  }
}

const areAnswered = (answers: readonly Answer[]): boolean =>
  answers.every(({ status }) => status === 200);
/** A provider answers with its process id. */
const providersIn = (answers: readonly Answer[]): number =>
  new Set(answers.map(({ text }) => text)).size;

/**
 * All servers of the registry are killed, and the session of the gateway ends. A second gateway loses its list with its session. It
 * must fail, or the outage was none.
 */
function lostRegistry(ensemble: Ensemble, see: Observations): Script<void> {
  return withPrograms(ensemble, function* (programs) {
    const first = yield* awaited(programs.start('provider'));
    const gateway = yield* awaited(programs.start('main'));
    const forgetful = yield* awaited(programs.start('main', withoutCache));
    see.stated('a registered provider is called', areAnswered(yield* awaited(gateway.calls())));
    yield* awaited(programs.start('provider'));
    const isSpread = yield* ensemble.until(function* () {
      return providersIn(yield* awaited(gateway.calls())) === 2;
    });
    see.stated('the consumer gets a new provider, and balances its calls', isSpread);

    yield* ensemble.inject(...ensemble.nodes.map((node) => ({ action: 'kill', node }) as const));
    const atOnce = yield* awaited(gateway.calls());
    see.stated('calls go on when every server of the registry is dead', areAnswered(atOnce));
    yield* ensemble.must('a gateway without a cache fails', function* () {
      return (yield* awaited(forgetful.get())).status === 503;
    });
    const refused = (yield* awaited(forgetful.calls())).filter(({ status }) => status !== 200);
    see.note(`without a cache: refused of ${CALLS} calls`, refused.length);
    yield* ensemble.sleep(SESSION_MS);
    const later = yield* awaited(gateway.calls());
    see.stated('and after the session has ended', areAnswered(later));
    first.kill();
    const elsewhere = yield* awaited(gateway.calls());
    const isElsewhere = areAnswered(elsewhere) && providersIn(elsewhere) === 1;
    see.stated('a call that meets a dead provider is answered by another one', isElsewhere);

    yield* ensemble.inject(...ensemble.nodes.map((node) => ({ action: 'start', node }) as const));
    yield* ensemble.serving();
    yield* awaited(programs.start('provider'));
    const isCurrent = yield* ensemble.until(function* () {
      const { text } = yield* awaited(gateway.get('/metrics'));
      const listed = text.match(/^gateway_open_calls/gm)?.length;
      return listed === 2 && !text.includes(`:${first.port}"`);
    });
    see.stated('the list is right again when the registry is back', isCurrent);
  });
}

function everythingInOnePlace(ensemble: Ensemble, see: Observations): Script<void> {
  return withPrograms(ensemble, function* (programs) {
    const first = yield* awaited(programs.start('provider'));
    yield* awaited(programs.start('provider'));
    const gateway = yield* awaited(programs.start('main'));
    const answers = yield* awaited(gateway.calls());
    const isForwarded = answers.every(({ text }) => text.startsWith('GET /orders/7 at process'));
    see.stated('requests are forwarded', areAnswered(answers) && isForwarded);
    see.stated('the load is balanced', providersIn(answers) === 2);
    const { status: stranger } = yield* awaited(gateway.get('/orders/7', 'wrong'));
    see.stated('a request without a valid key is refused', stranger === 401);
    const { status: allowed } = yield* awaited(gateway.get('/orders/7', 'slow'));
    const { status: tooMany } = yield* awaited(gateway.get('/orders/7', 'slow'));
    see.stated('an owner above its limit is refused', allowed === 200 && tooMany === 429);
    const isLogged = yield* ensemble.until(() => gateway.lines.length === CALLS + 3, SESSION_MS);
    see.stated('every request is logged', isLogged);
    first.kill();
    const elsewhere = yield* awaited(gateway.calls());
    see.stated('a killed provider is not noticed by callers', areAnswered(elsewhere));
  });
}

export const discoveryExperiments: readonly Experiment[] = [
  {
    claim: 'R9',
    title: 'every server of the registry is killed, and then a provider',
    worlds: real,
    nodes: 3,
    script: lostRegistry,
    startsPrograms: true,
  },
  {
    claim: 'O3',
    title: 'a gateway with two providers',
    worlds: real,
    nodes: 3,
    script: everythingInOnePlace,
    startsPrograms: true,
  },
];
