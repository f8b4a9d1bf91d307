/**
 * The client as a state machine: one session, and any number of programs on it. Events in, effects out;
 * the simulator and the socket driver run this same class.
 */

import { unreachable } from '../../base/assert.ts';
import type { Core, Effects } from '../../base/core.ts';
import type { ClientEffect, ClientEvent, ClientOptions, Host, SessionView } from './program.ts';
import { ProgramHost } from './program-host.ts';
import { SessionMachine } from './session-machine.ts';
import type { SessionObserver } from './session-observation.ts';
import type { StepContext } from './step-context.ts';

export class ClientCore implements Core<ClientEvent, ClientEffect> {
  readonly #programs: ProgramHost;
  readonly #session: SessionMachine;
  #changes: SessionView[] = [];
  #context: StepContext | undefined;

  /**
   * `observed` receives all messages of the session's connections. With `runsAtEachEvent`, a program cannot take the next event of
   * its watch before other programs have the answers that came earlier.
   */
  constructor(options: ClientOptions, observed?: SessionObserver, runsAtEachEvent = false) {
    this.#programs = new ProgramHost(observed);
    this.#session = new SessionMachine(options, {
      answered: (token, request, answer) => this.#programs.answered(token, request, answer),
      watchEventReceived: (event) => {
        if (runsAtEachEvent) this.#programs.run(this.#context as StepContext, this.#session);
        this.#programs.watchEventReceived(event);
      },
      watchBatches: () => this.#programs.watches.batches(options.watchBatchCharacters),
      stateChanged: (view) => {
        this.#changes.push(view);
        this.#programs.sessionChanged(view);
      },
      observed,
    });
  }

  get session(): SessionView {
    return this.#session.view;
  }

  /** The latest reason of each host that failed since the last success. */
  get failures(): ReadonlyMap<Host, string> {
    return this.#session.failures;
  }

  step(event: ClientEvent, effects: Effects<ClientEffect>): void {
    const context: StepContext = { now: event.now, wallMs: event.wallMs, effects };
    this.#context = context;
    this.#take(context, event);
    this.#programs.run(context, this.#session);
    this.#session.flush(context);
    const changes = this.#changes;
    this.#changes = [];
    for (const session of changes) effects.push({ type: 'session-changed', session });
  }

  #take(context: StepContext, event: ClientEvent): void {
    switch (event.type) {
      case 'started':
        this.#session.start(context);
        break;
      case 'program-submitted':
        this.#programs.submitted(event.program, event.body);
        break;
      case 'program-cancelled':
        this.#programs.cancelled(context, event.program, this.#session);
        break;
      case 'external-completed':
        this.#programs.externalCompleted(event.external, event.value);
        break;
      case 'external-failed':
        this.#programs.externalFailed(event.external, event.error);
        break;
      case 'name-resolved':
        this.#session.nameResolved(context, event.dialled, event.addresses);
        break;
      case 'timer-fired':
        if (!this.#programs.timerFired(event.timer)) {
          this.#session.timerFired(context, event.timer);
        }
        break;
      case 'connection-accepted':
      case 'connection-established':
      case 'bytes-received':
      case 'bytes-drained':
      case 'connection-closed':
        this.#session.connectionEvent(context, event);
        break;
      default:
        unreachable(event);
    }
  }
}
