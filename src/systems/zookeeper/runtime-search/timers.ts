/** One case of the search of a driver's timers. A server's driver also answers commands, ends turns, and survives a core that throws. */
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import { CRASH_EXIT_CODE } from '../../../server/runtime/driver.ts';
import { LATE_TIMER_MS, Rig, type Side, URGENT } from './rig.ts';

/** The last one overflows a timer of Node.js. */
const DELAYS_MS = [0, 1, 5, 5, 100, 2000, 2 ** 32];
/** The odd result of one timer, and that of the one which is set again, stay below this. */
const SLACK_MS = 100;
/** More than a driver keeps of timers that were moved. */
const MANY_MOVES = 1100;

export const timersCase =
  (side: Side) =>
  (choices: Choices): void => {
    const rig = new Rig(choices, side, ['timer']);
    /** In the order in which they were set. */
    const timers = new Map<string, number>();
    let [lastMs, resumedMs, isTurnAwaited] = [0, 0, false];
    rig.onEvent = (event) => {
      demand(
        Number.isInteger(event.now) && event.now >= lastMs,
        `The clock went from ${lastMs} to ${event.now}.`,
      );
      demand(Math.abs(event.wallMs - Date.now()) <= 1, 'The wall clock of an event is wrong.');
      lastMs = event.now;
      if (event.type === 'turn-ended') {
        demand(isTurnAwaited, 'The core got the end of a turn that it did not ask for.');
        isTurnAwaited = false;
      } else if (event.type === 'command-asked') {
        rig.act(() => [
          { type: 'command-answered', id: event.id, answer: { ok: false, reason: event.argument } },
        ]);
      } else if (event.type === 'timer-fired') {
        const { timer, now } = event;
        const atMs = timers.get(timer);
        demand(atMs !== undefined, `The timer ${timer} fired, although it was not set.`);
        demand(now >= atMs, `The timer ${timer} fired ${atMs - now} ms early.`);
        demand(
          now <= Math.max(atMs, resumedMs) + SLACK_MS,
          `The timer ${timer} fired ${now - atMs} ms late.`,
        );
        const [first] = [...timers]
          .filter(([name]) => name !== URGENT)
          .sort(([, one], [, other]) => one - other);
        const isOrdered = side === 'client' || timer === URGENT || first?.[0] === timer;
        demand(isOrdered, `The timer ${timer} fired before the earlier timer ${first?.[0]}.`);
        timers.delete(timer);
      }
    };

    function set(timer: string, delayMs: number | undefined): void {
      rig.act(() => {
        timers.delete(timer);
        if (delayMs === undefined) return [{ type: 'cancel-timer', timer }];
        timers.set(timer, lastMs + delayMs);
        return [{ type: 'set-timer', timer, atMs: lastMs + delayMs }];
      });
    }

    async function pause(ms: number): Promise<void> {
      rig.note(`the process is paused for ${ms} ms`);
      resumedMs = rig.site.nowMs + ms;
      rig.computer.guest?.setPaused(true);
      rig.site.queue.after(1000 * ms, () => rig.computer.guest?.setPaused(false));
      await rig.site.pause(ms);
    }

    async function useServer(): Promise<void> {
      rig.note('the core asks for the end of the turn, and gets two commands');
      rig.act(() => {
        isTurnAwaited = true;
        return [{ type: 'await-turn' }, { type: 'await-turn' }];
      });
      const answers = await Promise.all(
        ['1', '2'].map((argument) => rig.server.ask('echo', argument)),
      );
      demand(
        answers.map((answer) => !answer.ok && answer.reason).join() === '1,2',
        'A command got another answer than its own.',
      );
      await rig.until(
        () => !isTurnAwaited,
        SLACK_MS,
        () => 'The turn never ended.',
      );
    }

    async function crash(): Promise<void> {
      rig.note('the core throws');
      rig.mayHalt = true;
      set('a', 5);
      rig.act(() => {
        rig.onEvent = ({ type }) => demand(false, `The core got ${type} after it had thrown.`);
        throw new Error('planted');
      });
      const answer = await rig.server.ask('echo');
      await rig.site.pause(SLACK_MS);
      demand(
        !answer.ok && rig.halts.length === 1 && rig.halts[0]?.[0] === CRASH_EXIT_CODE,
        'The driver did not report the crash of its core once.',
      );
    }

    rig.run(async () => {
      while (choices.chance(900)) {
        const [timer, delayMs] = [
          choices.pick(['a', 'b', 'c', URGENT]),
          choices.pick([...DELAYS_MS, undefined]),
        ];
        rig.note(
          delayMs === undefined
            ? `the core cancels ${timer}`
            : `the core sets ${timer} to ${delayMs} ms from now`,
        );
        for (let moves = choices.chance(20) ? MANY_MOVES : 1; moves > 0; moves--)
          set(timer, delayMs);
        if (choices.chance(500)) await rig.site.pause(choices.pick([0.1, 1, 5, 200]));
        if (choices.chance(100)) await pause(choices.pick([10, 2 * LATE_TIMER_MS]));
        if (side === 'server' && choices.chance(100)) await useServer();
      }
      await rig.site.pause(2000 + 2 * SLACK_MS);
      for (const [timer, atMs] of timers)
        demand(atMs > rig.site.nowMs, `The timer ${timer} never fired.`);
      if (side === 'server' && choices.chance(200)) await crash();
    });
  };
