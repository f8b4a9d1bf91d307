// Workloads on echo-client.mjs that state only its guarantees. Most have the name of a bug.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload, Refused } from 'umpire/harness';
import { service } from 'umpire/services';

const node = (file, ...words) => ['node', `${import.meta.dirname}/${file}`, ...words.map(String)];

async function call({ dial }, { f, value }) {
  const response = await fetch(`http://${dial.http}/${f}/${value}`);
  const text = await response.text();
  if (!response.ok) throw new Error('the client has failed');
  if (text === 'taken') throw new Refused(text);
  return text;
}

function check(operations) {
  for (const { invoke, completion } of operations)
    assert(completion?.type !== 'ok' || completion.value === `${invoke.value}`, 'a reply is wrong');
}

/** The server has no state to lose, so a default run may kill it. */
const FAULTS = 'reset lose-reply cut delay kill power-loss close truncate fragment half-open sigterm pause late-reply blackhole'.split(' ');

function workload(name, BUG, more = {}, { faults = FAULTS, ...system } = {}) {
  const db = service({ program: ({ host, port }) => ({ command: node('echo.mjs', host, port) }), faults });
  const program = ({ host, ports }, _, used) => ({
    command: node('echo-client.mjs', host, ports.http, used.db.host, used.db.port),
    environment: { BUG },
  });
  return defineWorkload(defineSystem({ name: 'echo', ports: { http: 7000 }, uses: { db }, program, open: (self) => self, ...system }), {
    name,
    pauseMs: 200,
    draw: (_, id) => ({ f: 'echo', value: 1e9 + id }),
    operations: { echo: call },
    check,
    ...more,
  });
}

const bugs = ['none', 'deaf', 'forgets-calls', 'keeps-bytes', 'whole-chunks', 'ignores-end', 'gives-up', 'takes-late-replies'];
const cured = { script: [{ fault: 'db-reset', target: 1 }, { fault: 'kill', target: 1, afterMs: 90_000, awaitsService: false }] };
const lost = { script: [{ fault: 'db-lose-reply', forMs: 300 }] };
const counting = { pauseMs: 40, draw: (_, id) => ({ f: 'generate', value: id }), operations: { generate: call }, check: checkUniqueIds };

/** The last node takes the place of the service. */
const amongPeers = {
  uses: undefined,
  ports: { http: 7000, peer: 7001 },
  linkProbe: { port: 'peer', text: 'bye\n' },
  kind: (id) => ({ clients: id === 1 }),
  role: async ({ id, host, ports }) => {
    const socket = connect(id === 1 ? ports.http : ports.peer, host);
    await once(socket, 'connect').finally(() => socket.destroy());
    return 'equal';
  },
};
const onPeers = (bug, fault, step = { forMs: 1500, params: { with: 'peers' } }, timeoutMs = 500) =>
  workload(`peers-${bug}`, bug, { pauseMs: 20, progressMs: 2000, timeoutMs, script: [{ fault, target: 1, ...step }] }, {
    ...amongPeers,
    program: ({ id, host, ports }, [, last]) => ({
      command: id === 1 ? node('echo-client.mjs', host, ports.http, ...last.dial.peer.split(':')) : node('echo.mjs', host, ports.peer),
      environment: { BUG: bug },
    }),
  });
const disturbing = (params) =>
  ['close', 'truncate', 'fragment', 'half-open'].map((fault) => ({ fault, target: 1, afterMs: 200, forMs: 200, params }));

export const workloads = [
  onPeers('keeps-bytes', 'truncate'),
  onPeers('whole-chunks', 'fragment'),
  onPeers('ignores-end', 'close'),
  onPeers('deaf', 'half-open'),
  onPeers('takes-late-replies', 'late-reply', { forMs: 2500, params: { with: 'peers', percent: 100 } }, 5000),
  onPeers('gives-up', 'blackhole', { forMs: 200, params: { with: 'peers', message: 2 } }),
  // TCP sends the lost request again after 6.2 s, and then after 12.6 s.
  onPeers('none', 'partition-one', { forMs: 7000 }),
  workload('clients', 'none', { pauseMs: 20, timeoutMs: 1000, script: [...disturbing({ with: 'clients' }), { fault: 'sigterm', target: 1, forMs: 100 }] }),
  ...bugs.map((bug) => workload(bug, bug)),
  workload('without-timeout', 'none', { callLimitMs: 1000 }),
  workload('times-out', 'times-out', { callLimitMs: 1000 }),
  workload('cured', 'deaf', cured),
  workload('cured-patient', 'deaf', { ...cured, progressMs: 120_000 }),
  workload('cured-never', 'deaf', { ...cured, progressMs: 'never' }),
  workload('cured-exempt', 'deaf', cured, { kind: (id) => ({ progress: id !== 1 }) }),
  workload('stays-silent', 'deaf', { script: [{ fault: 'db-reset', target: 1 }], final: [{ f: 'echo', value: 1 }] }, { kind: (id) => ({ progress: id !== 1 }) }),
  workload('hanging', 'forgets-calls', lost),
  workload('may-hang', 'forgets-calls', { ...lost, mayHang: ['echo'] }),
  workload('must-end', 'forgets-calls', { ...lost, timeoutMs: 1000 }),
  workload('lease', 'none', counting, { faults: ['delay'] }),
  workload('stalled', 'none', {
    mayHang: ['echo'],
    progressMs: 2500,
    timeoutMs: 200,
    operations: {
      // Each call that is under way in the stall times out, and so do those of the next moments.
      echo(self, operation) {
        if (operation.value === 1e9 + 26) console.error(`the clients work in ${process.pid}`);
        return operation.value > 1e9 + 25 && operation.value < 1e9 + 41 ? new Promise(() => {}) : call(self, operation);
      },
    },
  }),
  workload('pipelined', 'none', { pipeline: 4 }),
];
