// An application with several processes, on a service that this file defines in full.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { readLine, service } from 'umpire/services';
import { ask } from './client.mjs';

function protocol(listener) {
  const waiting = [];
  function* requests() {
    for (;;) {
      waiting.push(yield* readLine());
      listener.message(waiting.at(-1));
    }
  }
  function* replies() {
    for (;;) {
      const reply = yield* readLine();
      const request = waiting.shift();
      listener.message(reply);
      if (reply === 'OK') listener.acknowledged(request, request.split(' ')[0], false);
    }
  }
  return [requests(), replies()];
}

const programOf = ({ host, port }, environment) => ({ command: ['node', `${import.meta.dirname}/queue.mjs`, host, `${port}`], environment });
const isLast = (self, all) => self.host === all.at(-1).host && self.port === all.at(-1).port;

/** The last of three servers says that it leads. */
const withLeader = {
  servers: 3,
  program: (self, all) => programOf(self, { ROLE: isLast(self, all) ? 'leader' : 'follower' }),
  role: async (server) => (await ask(server, 'ROLE'))[0],
  url: (_, all) => `tcp://${all.at(-1).host}:${all.at(-1).port}`,
};

const queue = (options = {}) =>
  service({
    program: (self) => programOf(self, {}),
    variable: 'QUEUE_URL',
    protocol,
    clock: async (server) => Number(await ask(server, 'TIME')),
    query: async (server, text) => ({ columns: ['id'], rows: (await ask(server, text)).map((id) => [id]) }),
    errors: {
      refuse: (server) => ({
        start: () => ask(server, 'REFUSE on').then(() => 'refuses writes'),
        heal: () => ask(server, 'REFUSE off'),
        trial: () => ask(server, 'DROP 0').then(() => undefined, String),
      }),
    },
    ...options,
  });

const web = 'node app.mjs web';
const worker = 'node app.mjs worker';
const withBug = (command, BUG) => ({ command, environment: { BUG } });

const withQueue = (options) => ({ processes: { web, worker }, uses: { queue: queue(options) } });
function* yielding(value) {
  yield value;
}

const systems = {
  correct: { processes: { web, worker: { command: worker, count: 2 } } },
  'drops-first': { processes: { web, worker: withBug(worker, 'drops-first') } },
  crashes: { processes: { web, worker: withBug(worker, 'crashes') } },
  'crashing-child': { command: `BUG=crashes ${worker} & exec ${web}` },
  scheduled: { processes: { web, sweep: { command: 'node app.mjs script', everyMs: 700 }, greet: { command: 'true', once: true } } },
  'failing-script': { processes: { web, worker, greet: { command: 'exit 3', once: true } } },
  'hides-errors': { processes: { web: withBug(web, 'hides-errors'), worker } },
  'ignores-disk-errors': withQueue({ program: (self) => programOf(self, { IGNORES_ERRORS: '1' }) }),
  'wrong-parser': withQueue({ protocol: () => [yielding(readLine()), yielding(readLine())] }),
  'wrong-rows': withQueue({ query: async () => ({ columns: ['id'], rows: ['1'] }) }),
  'no-trial': withQueue({ errors: { refuse: () => ({ start: async () => 'refuses', heal: async () => {} }) } }),
  'silent-start': withQueue({ errors: { refuse: () => ({ start: async () => {} }) } }),
  elected: withQueue(withLeader),
};

const scripts = {
  'ignores-disk-errors': ['queue-disk-full', 'queue-kill'].map((fault) => ({ fault, afterMs: 100, forMs: 700 })),
};

export const workloads = Object.entries(systems).map(([name, system]) =>
  defineWorkload(defineSystem({ uses: { queue: queue() }, ...system }), {
    name,
    script: scripts[name],
    pauseMs: 300,
    settleMs: 2000,
    requests: { add: { method: 'POST', path: (id) => `/${id}` } },
    invariants: { 'each job is done': { exactlyOnce: 'LIST done' } },
  }),
);
