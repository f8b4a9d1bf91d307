/** The guest that evaluates the test file anew for a run. As in the real worlds, all clients and `role` share one process. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { inspect } from 'node:util';
import { assert } from '../../../base/assert.ts';
import { type Task, until } from '../../../base/task.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { ClientSite } from '../../interfaces/client-driver.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { askedRolesOf } from '../../interfaces/roles.ts';
import type { System } from '../../interfaces/system.ts';
import type { ClientSpec, Mode, ProbeResult, WorldClient } from '../../interfaces/world.ts';
import { WorldError } from '../../interfaces/world-error.ts';
import { LibraryClient } from '../real/library-client.ts';
import { modeResultOf } from '../shared/ensemble.ts';
import type { Guest } from './guest.ts';

const ROLE_MS = 2000;
const READY_MS = 10_000;
const LOAD_MS = 60_000;

export type Answer<T> = { readonly value: T } | { readonly error: unknown };

/** Runs a function in a guest's event loop, and calls back once, outside of it. */
export function ask<T>(
  guest: Guest,
  withinMs: number,
  question: () => T | Promise<T>,
  done: (answer: Answer<T>) => void,
): void {
  const { queue } = guest.site;
  let isAnswered = false;
  const answer = (given: Answer<T>): void => {
    if (!isAnswered) queue.after(0, () => done(given));
    isAnswered = true;
    limit.cancel();
  };
  const limit = queue.after(withinMs * 1000, () =>
    answer({ error: `no response within ${withinMs} ms` }),
  );
  guest.post(() => {
    Promise.resolve()
      .then(question)
      .then(
        (value) => answer({ value }),
        (error: unknown) => answer({ error }),
      );
  });
}

async function acceptsConnections({ host, ports }: NodeAddress): Promise<Mode> {
  const socket = connect({ host, port: Object.values(ports)[0] as number });
  await once(socket, 'connect');
  socket.destroy();
  return 'equal';
}

export class TestProcess {
  readonly #guest: Guest;
  readonly #nodes: () => readonly NodeAddress[];
  /** After `load` it is the guest's own instance. */
  #system: System;

  constructor(guest: Guest, system: System, nodes: () => readonly NodeAddress[]) {
    this.#guest = guest;
    this.#system = system;
    this.#nodes = nodes;
  }

  load(loadSystem: () => Promise<System>, done: (error?: string) => void): void {
    ask(this.#guest, LOAD_MS, loadSystem, (answer) => {
      if ('error' in answer)
        return done(`the test file cannot be loaded in the simulation: ${inspect(answer.error)}`);
      this.#system = answer.value;
      done();
    });
  }

  askMode(node: number, done: (result: ProbeResult) => void): void {
    const roles = askedRolesOf(this.#system);
    const nodes = this.#nodes();
    const question =
      roles !== undefined && (roles.kind === 'reported' || this.#system.nodes.kind === 'module')
        ? roles.ask
        : acceptsConnections;
    ask(
      this.#guest,
      ROLE_MS,
      () => question(nodes[node - 1] as NodeAddress, nodes),
      (answer) => {
        if ('value' in answer) done(modeResultOf(answer.value));
        else done({ probe: 'mode', mode: 'unreachable', why: messageOf(answer.error) });
      },
    );
  }

  *bootstrap(): Task<boolean> {
    const question = () => askedRolesOf(this.#system)?.bootstrap?.(this.#nodes()) ?? true;
    const answer = yield* until<Answer<boolean>>((done) =>
      ask(this.#guest, LOAD_MS, question, done),
    );
    if ('error' in answer) throw new WorldError(messageOf(answer.error));
    return answer.value;
  }

  askReady(done: (missing: string | undefined) => void): void {
    ask(
      this.#guest,
      READY_MS,
      () => askedRolesOf(this.#system)?.isReady?.(this.#nodes()) ?? true,
      (answer) => {
        if ('error' in answer) done(`isReady() failed: ${messageOf(answer.error)}`);
        else done(answer.value ? undefined : 'isReady() is still false');
      },
    );
  }

  connect(spec: ClientSpec, site: ClientSite): WorldClient {
    const guest = this.#guest;
    const { queue } = guest.site;
    const library = this.#system.client;
    assert(library.kind !== 'core', 'simulated programs have a client library');
    const client = new LibraryClient({
      spec,
      library,
      site,
      nodes: this.#nodes(),
      monotonicMs: () => Math.floor(queue.nowUs / 1000),
    });
    let isDropped = false;
    return {
      id: spec.id,
      session: () => client.session(),
      drop(): void {
        isDropped = true;
        guest.post(() => client.drop());
      },
      run(program, done) {
        let isCancelled = false;
        let running: { cancel(): void } | undefined;
        guest.post(() => {
          if (isCancelled) return;
          running = client.run(program, (outcome) => {
            guest.effect('answer', outcome.ok && outcome.value);
            queue.after(0, () => isCancelled || isDropped || done(outcome));
          });
        });
        return {
          cancel(): void {
            isCancelled = true;
            running?.cancel();
          },
        };
      },
    };
  }
}
