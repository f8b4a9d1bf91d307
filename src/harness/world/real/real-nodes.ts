/** Kills, pauses and starts the real nodes of one group, and has the faults of their disks and clocks. */
import { required } from '../../../base/assert.ts';
import type { DiskEvent } from '../../interfaces/machines.ts';
import type { Done, Probe, ProbeResult, Steps } from '../../interfaces/primitives.ts';
import type { ServerExit } from '../../interfaces/world.ts';
import { acting, observing } from './async-steps.ts';
import type { LifeInjection, MachineInjection } from './node-disk.ts';
import { type DiskProbe, type DiskSettings, RealDisks } from './real-disks.ts';
import type { RealServer } from './real-server.ts';

export interface RealNode {
  readonly server: Pick<
    RealServer,
    'start' | 'kill' | 'terminate' | 'pause' | 'resume' | 'probeProcess'
  >;
  /** Called before each start by an injection. */
  beforeStart?(): void;
  /** Present if its clock can be moved. */
  readonly clock?: {
    set(offsetMs: number, ratePerMille: number): void;
    probe(done: (result: ProbeResult) => void): void;
  };
}

interface Listeners {
  /** A node has not stopped in time after SIGTERM. Treat that like any exit. */
  onExit(exit: Omit<ServerExit, 'time'>): void;
  onDisk(event: DiskEvent): void;
  onProblem(text: string): void;
}

type NodePrimitive =
  'kill' | 'pause' | 'set-clock' | 'power-loss' | 'slow-disk' | 'fail-disk' | 'damage';

export class RealNodes {
  readonly disks: RealDisks;
  readonly #listeners: Listeners;
  readonly #nodes = new Map<number, RealNode>();
  /** The nodes that are being stopped, and may end in any way. */
  readonly #forced = new Set<number>();

  constructor(listeners: Listeners) {
    this.#listeners = listeners;
    this.disks = new RealDisks(listeners.onDisk);
  }

  add(id: number, node: RealNode): void {
    this.#nodes.set(id, node);
  }

  /** Puts the folder `data` of each server on a disk of the harness. Call it before their first starts. */
  mount(
    servers: ReadonlyMap<number, Pick<RealServer, 'dataDir' | 'log'>>,
    settings: DiskSettings,
  ): Promise<void> {
    const users = Array.from(servers, ([node, { dataDir, log }]) => ({
      node,
      dataDir,
      inject: (injection: LifeInjection, done: Done) => this.#changeLife(injection, done),
      note: (text: string) => log.add(`INFO umpire: ${text}`),
    }));
    return this.disks.open(users, settings);
  }

  /** Call it if a node has ended without being killed. It calls `report` unless a fault explains the exit. */
  ended(exit: Omit<ServerExit, 'time'>, report: () => void): void {
    if (this.#forced.has(exit.node)) return;
    const disk = this.disks.of(exit.node);
    if (disk === undefined) report();
    else disk.ended(exit.reason, report);
  }

  steps(): { readonly [Name in NodePrimitive]: Steps<Name> } {
    const onDisk = acting((injection: MachineInjection) => this.disks.inject(injection));
    // A mounted disk has to know when its node is down.
    const life = (injection: LifeInjection, done: Done): void =>
      this.disks.of(injection.node) ? onDisk(injection, done) : this.#changeLife(injection, done);
    const askProcess: Steps<'kill'>['probe'] = ({ probe, node }, done) =>
      this.#node(node).server.probeProcess((state) => done({ probe, state }));
    const askDisk = observing(({ probe, node }: Extract<Probe, { probe: DiskProbe }>) =>
      this.disks.probe(probe, node),
    );
    const clockOf = (node: number): NonNullable<RealNode['clock']> =>
      required(this.#node(node).clock, `the clock of node ${node}`);
    return {
      kill: { apply: life, undo: life, probe: askProcess },
      pause: {
        apply: ({ node }, done) => this.#node(node).server.pause(done),
        undo: ({ node }, done) => this.#node(node).server.resume(done),
        probe: askProcess,
      },
      'set-clock': {
        apply({ node, offsetMs, ratePerMille = 1000 }, done): void {
          clockOf(node).set(offsetMs, ratePerMille);
          done();
        },
        probe: ({ node }, done) => clockOf(node).probe(done),
      },
      'power-loss': { apply: onDisk, undo: life, probe: askProcess },
      'slow-disk': { apply: onDisk, probe: askDisk },
      'fail-disk': { apply: onDisk, undo: onDisk, probe: askDisk },
      damage: { apply: onDisk, undo: onDisk, probe: askDisk },
    };
  }

  #changeLife(injection: LifeInjection, done: Done): void {
    const { server, beforeStart } = this.#node(injection.node);
    if (injection.action === 'start') {
      beforeStart?.();
      server.start(done, injection.variant);
    } else if (injection.graceMs === undefined) server.kill(done, injection.afterChanges);
    else this.#stopCleanly(injection.node, injection.graceMs, injection.isForced === true, done);
  }

  #stopCleanly(node: number, graceMs: number, isForced: boolean, done: Done): void {
    const { server } = this.#node(node);
    if (server.terminate === undefined) {
      server.kill(done);
      return;
    }
    if (isForced) this.#forced.add(node);
    const limit = setTimeout(() => {
      const reason = `it did not end within ${graceMs} ms after SIGTERM`;
      this.#listeners.onExit({ node, code: -1, reason, isCrash: true });
      server.kill((error) => {
        if (error !== undefined)
          this.#listeners.onProblem(`node ${node} could not be killed: ${error}`);
      });
    }, graceMs);
    server.terminate(() => {
      clearTimeout(limit);
      this.#forced.delete(node);
      done();
    }, graceMs);
  }

  #node(id: number): RealNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`there is no server ${id}`);
    return node;
  }
}
