/**
 * Stops the attached debugger once, in the first code of a node that runs from a simulated time on. It sets conditional
 * breakpoints through a session of its own, so the program is not changed, and the debugger sees an ordinary pause.
 */
import type { Debugger, Session } from 'node:inspector';
import { isOwnFile } from '../../build/installation.ts';
import { originalOf, pathOf } from '../../build/source-maps.ts';
import type { Moment } from '../../harness/interfaces/machines.ts';
import { CLIENTS } from '../../harness/interfaces/world.ts';
import { inspector } from '../../harness/support/inspector.ts';

/** The conditions of the breakpoints use this global. */
const GLOBAL = '$$umpireBreak';

export class BreakAt {
  hasStopped = false;
  readonly #moment: Moment;
  readonly #announce: (node: number, time: number) => void;
  #session: Session | undefined;
  /** The turn that is under way, if the stop may come in it. */
  #turn: { readonly node: number; readonly time: number; readonly step: unknown } | undefined;

  constructor(moment: Moment, announce: (node: number, time: number) => void) {
    this.#moment = moment;
    this.#announce = announce;
    const value = {
      isDue: (isPlace: boolean) => this.#isDue(isPlace),
      step: () => this.#turn?.step,
    };
    Object.defineProperty(globalThis, GLOBAL, { value, configurable: true });
  }

  /** See `onTurn` in machines.ts. */
  turn(node: number, time: number, step: unknown): void {
    const { time: from, node: wanted = node } = this.#moment;
    const isDue = !this.hasStopped && time >= from && node === wanted && node !== CLIENTS;
    this.#turn = isDue ? { node, time, step } : undefined;
    if (this.hasStopped) this.close();
    else if (isDue) this.#session ??= this.#arm(step !== undefined);
  }

  close(): void {
    this.#session?.disconnect();
    this.#session = undefined;
  }

  #isDue(isPlace: boolean): boolean {
    const turn = this.#turn;
    // At the time of a finding only its own line counts. If that does not run then, any later line does.
    const { place, time } = this.#moment;
    if (turn === undefined || (place !== undefined && turn.time === time && !isPlace)) return false;
    this.hasStopped = true;
    this.#turn = undefined;
    this.#announce(turn.node, turn.time);
    return true;
  }

  #arm(isCore: boolean): Session {
    const session = new (inspector() as { Session: typeof Session }).Session();
    session.connect();
    if (!isCore) session.on('Debugger.scriptParsed', ({ params }) => this.#cover(session, params));
    ask(session, 'Debugger.enable');
    // Otherwise a pause would also wait for this session, after the debugger has gone.
    ask(session, 'Debugger.setSkipAllPauses', { skip: true });
    if (isCore) {
      const { result } = ask<{ result: { objectId: string } }>(session, 'Runtime.evaluate', {
        expression: `${GLOBAL}.step()`,
      });
      const condition = `${GLOBAL}.isDue(true)`;
      ask(session, 'Debugger.setBreakpointOnFunctionCall', {
        objectId: result.objectId,
        condition,
      });
    }
    return session;
  }

  /** Puts a breakpoint on each statement of a file of the user, and on those in the line of the finding. */
  #cover(session: Session, { scriptId, url }: Debugger.ScriptParsedEventDataType): void {
    const { place } = this.#moment;
    const file = pathOf(url);
    const isOfPlace = place !== undefined && file === place.file;
    const isOfUser = url.startsWith('file:') && !url.includes('/node_modules/') && !isOwnFile(file);
    if (!isOfUser && !isOfPlace) return;
    let start = { scriptId, lineNumber: 0, columnNumber: 0 };
    // One answer has at most 1,000 locations.
    for (;;) {
      const { locations } = ask<Debugger.GetPossibleBreakpointsReturnType>(
        session,
        'Debugger.getPossibleBreakpoints',
        { start },
      );
      for (const { lineNumber, columnNumber } of locations) {
        const running = { file, line: lineNumber + 1, column: (columnNumber ?? 0) + 1 };
        const source = originalOf(running) ?? running;
        const isPlace = source.line === place?.line && source.file === place.file;
        if (!isOfUser && !isPlace) continue;
        const condition = `${GLOBAL}.isDue(${isPlace})`;
        // V8 refuses a second breakpoint at one location, which does no harm.
        session.post('Debugger.setBreakpoint', {
          location: { scriptId, lineNumber, columnNumber },
          condition,
        });
      }
      const last = locations.at(-1);
      if (last === undefined || last.lineNumber < start.lineNumber) return;
      const next = {
        scriptId,
        lineNumber: last.lineNumber,
        columnNumber: (last.columnNumber ?? 0) + 1,
      };
      if (next.lineNumber === start.lineNumber && next.columnNumber <= start.columnNumber) return;
      start = next;
    }
  }
}

/** A session in its own thread gets each answer before `post` returns. */
function ask<Answer>(session: Session, method: string, params: object = {}): Answer {
  let outcome: [Error | null, unknown?] = [
    new Error(`The inspector did not respond to ${method}.`),
  ];
  session.post(method, params, (...given) => {
    outcome = given;
  });
  if (outcome[0] !== null) throw outcome[0];
  return outcome[1] as Answer;
}
