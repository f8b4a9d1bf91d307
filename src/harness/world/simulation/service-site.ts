/** Gives the services that a system uses their machines, disks and processes on a simulated network. */

import type { CoreMachine, CoreSite } from '../../interfaces/group.ts';
import type { Narration } from '../../messages/narrator.ts';
import type { SimulationKnobs } from '../../plan/plan.ts';
import { askWord } from './dialogue.ts';
import { SimulatedDisk } from './disk.ts';
import type { Machine } from './network.ts';
import { ServerHost } from './server-host.ts';
import type { Stage } from './stage.ts';

/** Above the ids of nodes and clients, which label random streams and enter the trace hash. */
const FIRST_ID = 2_000_000;
const FLUSH_US = [500, 8000] as const;
/** Machines of services never lose their power. */
const NO_DAMAGE: Pick<SimulationKnobs, 'tornPerMille' | 'lostPerMille'> = {
  tornPerMille: 0,
  lostPerMille: 0,
};

export class SimulatedServiceSite implements CoreSite {
  readonly #stage: Stage;
  #observer: Machine | undefined;
  #count = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  schedule(delayMs: number, action: () => void): void {
    this.#stage.queue.after(delayMs * 1000, action);
  }

  addMachine(name: string, onExit: (reason: string) => void, narration?: Narration): CoreMachine {
    const stage = this.#stage;
    const machine = this.plugIn(name, narration);
    const id = FIRST_ID + this.#count;
    const disk = new SimulatedDisk({
      queue: stage.queue,
      prng: stage.streams.stream(`disk/${id}`),
      flushLatencyUs: FLUSH_US,
      chances: NO_DAMAGE,
    });
    let life: ServerHost | undefined;
    let incarnation = 0;
    const gone = (): void => {
      life = undefined;
      disk.kill();
      stage.network.resetAll(machine);
    };
    return {
      host: machine.address,
      start(core) {
        life ??= new ServerHost({
          stage,
          machine,
          id,
          core,
          disk,
          incarnation: ++incarnation,
          clock: { uptimeMs: 0, wall: { offsetMs: 0, ratePerMille: 1000, sinceUs: 0 } },
          onTrace() {},
          onLog() {},
          onExit(_, reason) {
            gone();
            onExit(`${name} ended: ${reason}`);
          },
        });
      },
      kill() {
        life?.end();
        gone();
      },
      ask: (command, argument, done) => {
        // The answer gets a turn of its own, so that its receiver does not run inside the core's.
        const later: typeof done = (answer) => this.schedule(0, () => done(answer));
        if (life === undefined) later({ ok: false, reason: `${name} does not run` });
        else life.command(command, argument, later);
      },
    };
  }

  readonly askText: CoreSite['askText'] = ({ host, port }, text, timeoutMs, done) => {
    this.#observer ??= this.plugIn('service observer');
    askWord(this.#stage.network, { from: this.#observer, host, port }, text, timeoutMs, (end) => {
      if (end.kind === 'answered') done(end.text);
      else done(end.kind === 'refused' || end.isHungUp === true ? '' : undefined);
    });
  };

  newAddress(): string {
    const number = ++this.#count;
    return `127.200.${number >> 8}.${number & 0xff}`;
  }

  plugIn(name: string, narration?: Narration): Machine {
    const address = this.newAddress();
    const machine: Machine = { name, address, isPowered: true, listeners: new Map(), narration };
    this.#stage.network.addMachine(machine);
    return machine;
  }
}
