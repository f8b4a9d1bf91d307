/** The register as a system under test, with its workload. */

import { connect } from 'node:net';
import {
  type Checker,
  checkLinearizable,
  pairOperations,
  registerModel,
} from '../../../src/api/checker.ts';
import type { ConnectionId, Effects } from '../../../src/base/core.ts';
import { Findings } from '../../../src/checker/report.ts';
import type { ClientEffect, ClientEvent, Host } from '../../../src/client/core/program.ts';
import { ProgramClient } from '../../../src/harness/define/program-client.ts';
import type { Evidence } from '../../../src/harness/interfaces/evidence.ts';
import type { NodeAddress } from '../../../src/harness/interfaces/node-address.ts';
import type { System } from '../../../src/harness/interfaces/system.ts';
import { onEveryNode, type Workload } from '../../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../../src/harness/interfaces/workload-goals.ts';
import type { Service } from '../../../src/harness/interfaces/world.ts';
import type { PlanClient } from '../../../src/harness/plan/plan.ts';
import { type RegisterConfig, RegisterServer } from './core.ts';

class ConnectionLost extends Error {}

/** For simulations: a request is a connection of the core's own. */
class LineClient extends ProgramClient {
  readonly #calls = new Map<ConnectionId, { readonly call: number; readonly line: string }>();
  #nextDial = 2;

  protected override external(
    call: number,
    _target: string,
    value: unknown,
    effects: Effects<ClientEffect>,
  ): void {
    const connection = this.#nextDial as ConnectionId;
    this.#nextDial += 2;
    this.#calls.set(connection, { call, line: String(value) });
    const { host, port } = serverFor(call, this.options.hosts);
    effects.push({ type: 'dial', connection, host, port, timeoutMs: 1000 });
  }

  protected override connectionEvent(event: ClientEvent, effects: Effects<ClientEffect>): void {
    const { connection } = event as { connection: ConnectionId };
    const { call = 0, line = '' } = this.#calls.get(connection) ?? {};
    if (event.type === 'connection-established') {
      effects.push({ type: 'send', connection, bytes: new TextEncoder().encode(line) });
    } else if (event.type === 'bytes-received' || event.type === 'connection-closed') {
      // Replies are so short that the network does not cut them here.
      this.#calls.delete(connection);
      const text = event.type === 'bytes-received' ? new TextDecoder().decode(event.bytes) : '';
      const isWhole = text.endsWith('\n');
      const answer = isWhole ? { value: text.trim() } : { error: new ConnectionLost() };
      if (event.type === 'bytes-received') effects.push({ type: 'close', connection });
      this.answer(call, answer, event.now, effects);
    }
  }
}

const serverFor = (call: number, servers: readonly Host[]): Host =>
  servers[call % servers.length] as Host;

let calls = 0;

/** For real servers: what a user would write with a client library. */
const request: Service = async (line, _client, servers) =>
  await new Promise((answered, failed) => {
    let text = '';
    const socket = connect(serverFor(++calls, servers), () => socket.write(String(line)));
    socket.on('data', (chunk) => {
      text += chunk;
    });
    socket.on('error', () => {});
    socket.on('close', () => (text === '' ? failed(new ConnectionLost()) : answered(text.trim())));
  });

export interface RegisterOptions {
  /** The planted bug. */
  readonly isHasty: boolean;
  /** The bundle of main.ts; absent for a simulation. */
  readonly serverFile?: string;
}

function registerSystem({ isHasty, serverFile }: RegisterOptions): System {
  const configOf = (
    { node, clientHost, ports }: NodeAddress,
    all: readonly NodeAddress[],
    directory: string,
  ): RegisterConfig => {
    const [host = '', port] = all[0]?.dial.peer?.split(':') ?? [];
    const { client: clientPort = 0, peer: peerPort = 0 } = ports;
    const keeper = { host, port: Number(port) };
    return { node, directory, host: clientHost, clientPort, peerPort, keeper, isHasty };
  };
  const clock = { kind: 'unreadable', why: 'a register has no clock' } as const;
  return {
    name: 'register',
    ports: { client: 7000, peer: 7001 },
    nodes:
      serverFile === undefined
        ? {
            kind: 'cores',
            clock,
            configure: (self, all) => configOf(self, all, '/data'),
            makeServer: (config) => new RegisterServer(config),
          }
        : {
            kind: 'program',
            clock,
            program: (self, all) => ({
              command: [process.execPath, serverFile, JSON.stringify(configOf(self, all, 'data'))],
            }),
          },
    client: {
      kind: 'core',
      open: (options) =>
        serverFile === undefined ? new LineClient(options) : new ProgramClient(options),
      errorOf: (error) =>
        error instanceof ConnectionLost ? { code: 'ConnectionLost', isDefinite: false } : undefined,
    },
    roles: {
      kind: 'text',
      alive: 'mode\n',
      mode: 'mode\n',
      modeOf: (answer) => (answer.trim() === 'leader' ? 'leader' : 'follower'),
    },
    linkProbe: { port: 'peer', bytes: new TextEncoder().encode('probe\n') },
    observers: [],
  };
}

const linearizability: Checker<Evidence> = {
  name: 'linearizability',
  promise: 'reads and writes of the register have one order',
  check({ history }) {
    const findings = new Findings();
    const operations = pairOperations(history);
    findings.looked = operations.length;
    const { verdict } = checkLinearizable(operations, registerModel());
    const message = 'no order of the operations explains what clients read';
    if (verdict === 'non-linearizable') findings.add({ kind: verdict, message, entries: [] });
    else if (verdict === 'unknown') findings.leaveOpen('the search was not finished');
    return [findings.result('linearizability', 'operations', 'They have one order')];
  },
};

export function registerWorkload(options: RegisterOptions): Workload {
  return {
    name: 'register',
    title: 'Reads and writes of one register',
    system: registerSystem(options),
    plan({ concurrency, timeLimitMs, prng }) {
      const clients = Array.from({ length: concurrency }, (_, id): PlanClient => {
        const draws = prng(`client/${id}`);
        const ops = Array.from({ length: Math.ceil(timeLimitMs / 50) }, (_each, index) => {
          const common = { id: `c${id}-${index}`, after: draws.int(20, 100) };
          // With the bug, only the first operations write: a later write could hide what a crash has lost.
          const isWrite = options.isHasty ? index < 3 : draws.chance(60);
          if (!isWrite) return { ...common, f: 'read' };
          return { ...common, f: 'write', value: common.id };
        });
        return { id, ops };
      });
      return { clients, workloadParams: {} };
    },
    *setup() {},
    *operation({ f, value }) {
      const line = f === 'read' ? 'read\n' : `write ${value}\n`;
      const reply = yield { call: 'external', target: 'register', value: line };
      return { type: 'ok', value: f === 'write' ? value : reply === 'null' ? null : reply };
    },
    final: onEveryNode(() => [{ id: 'final', f: 'read' }]),
    clients: { services: () => new Map([['register', request]]) },
    goals: [mustSucceed('read', 'write')],
    checkers: [linearizability],
  };
}
