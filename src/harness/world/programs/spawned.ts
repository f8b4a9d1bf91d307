/** A program that a script of `simulate` has started, with its faults. */

import { ASSERTION_MARK } from '../../output/assertion-line.ts';
import { checkArgument, RULES } from '../../support/arguments.ts';
import { Computer, type ComputerOptions, type Launch } from './computer.ts';
import type { Guest, ProgramExit } from './guest.ts';
import { runMain } from './loader.ts';
import { forbidArguments } from './script-arguments.ts';

/** A program on a simulated machine. A power loss, a cut and a skew affect all programs of that machine. */
export interface SimulatedProgram {
  /** Its host name. */
  readonly host: string;
  readonly address: string;
  /** The lines of stdout and stderr so far, of all its starts. */
  readonly output: readonly string[];
  /** Set if it has ended by itself since its last start. */
  readonly exit: ProgramExit | undefined;
  /** `kill -9`. What it has written stays. */
  kill(): Promise<void>;
  /** What it has not flushed may be lost, and its connections become silent. */
  losePower(): Promise<void>;
  /** Starts it again, with the same disk. */
  start(): void;
  pause(): void;
  resume(): void;
  /** Cuts its machine off from all others, silently. */
  cut(): void;
  heal(): void;
  /** Sets the error of its wall clock. */
  skew(offsetMs: number): void;
}

const computers = new WeakMap<SimulatedProgram, Computer>();

export function computerOf(program: SimulatedProgram): Computer {
  const computer = computers.get(program);
  if (computer === undefined) throw new TypeError('`beside` must be a result of spawn()');
  return computer;
}

/** `script` is the guest whose promises wait for the faults. */
export function spawnProgram(
  script: Guest,
  launch: Launch & { readonly files: Readonly<Record<string, string>> },
  options: ComputerOptions,
): SimulatedProgram {
  const { site } = script;
  const { hostname: host } = options;
  const output: string[] = [];
  let exit: ProgramExit | undefined;
  const computer = new Computer(site, {
    ...options,
    print(line) {
      if (!line.includes(ASSERTION_MARK)) output.push(line);
      options.print(line);
    },
    onExit(ended) {
      exit = ended;
      options.onExit(ended);
    },
  });
  const running = (): Guest => {
    if (computer.guest === undefined) throw new Error(`${host} does not run: call start() first`);
    return computer.guest;
  };
  const strike = (fault: 'kill' | 'losePower'): Promise<void> =>
    new Promise((done) => computer[fault](() => script.post(done)));
  computer.install(launch.files);
  computer.start(launch, runMain);
  const program: SimulatedProgram = {
    host,
    address: computer.machine.address,
    output,
    get exit() {
      return exit;
    },
    async kill() {
      running();
      await strike('kill');
    },
    losePower: () => strike('losePower'),
    start() {
      if (computer.guest !== undefined) throw new Error(`${host} runs already: await kill() first`);
      exit = undefined;
      computer.start(launch, runMain);
    },
    pause: () => running().setPaused(true),
    resume: () => running().setPaused(false),
    cut() {
      computer.machine.isUnplugged = true;
    },
    heal: () => site.network.plugIn(computer.machine),
    skew(offsetMs) {
      checkArgument('the offset of skew()', offsetMs, RULES.offset);
      computer.setClock(offsetMs);
    },
  };
  forbidArguments(program, ['kill', 'losePower', 'start', 'pause', 'resume', 'cut', 'heal']);
  computers.set(program, computer);
  return program;
}
