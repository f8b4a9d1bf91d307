/** A world that has only services: for a script of `simulate`, and for the server on which a migration runs. */
import type { Cancellable } from '../../../base/task.ts';
import type { Done, Injection, Primitives, ProbeResult } from '../../interfaces/primitives.ts';
import type { NodeControls } from '../../interfaces/running-service.ts';
import { UsedServices } from '../../interfaces/used-services.ts';
import { BaseWorld } from './base-world.ts';

type Clock = Pick<NodeControls, 'nowNs' | 'schedule'>;

export class ServiceWorld extends BaseWorld implements NodeControls {
  override readonly services = new UsedServices();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
  }

  nowNs(): number {
    return this.#clock.nowNs();
  }

  schedule(delayMs: number, action: () => void): Cancellable {
    return this.#clock.schedule(delayMs, action);
  }

  protected override carryOut(injection: Injection, done: Done): void {
    super.carryOut(injection, (error) => this.schedule(0, () => done(error)));
  }

  protected listPrimitives(): Primitives {
    return {};
  }

  protected probeMode(_: number, done: (result: ProbeResult) => void): void {
    done({ probe: 'mode', mode: 'unreachable' });
  }
}
