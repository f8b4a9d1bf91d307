/** Runs one command in the simulation, without a workload. Any program but Node.js gets a stepped machine. */
import { Computer } from '../../../src/harness/world/programs/computer.ts';
import { patchGlobals } from '../../../src/harness/world/programs/globals.ts';
import type { ProgramExit } from '../../../src/harness/world/programs/guest.ts';
import { hostFor } from '../../../src/harness/world/programs/program-host.ts';
import { inNewTurn } from '../../../src/harness/world/programs/simulate.ts';
import { Site } from '../../../src/harness/world/programs/site.ts';

export const PYTHON = process.env.UMPIRE_TEST_PYTHON ?? '/usr/bin/python3';

/** `onLine` gets each line of output with the controls of the machine. The run ends when the program exits by itself. */
export function runStepped(program, { seed = '1', disk, onLine = (_line, _controls) => {} } = {}) {
  const knobs = { networkLatencyMs: [1, 2], splitPerMille: 0 };
  const site = new Site({ seed, knobs, patch: patchGlobals });
  const lines = [];
  let exit: ProgramExit | undefined;
  const computer = new Computer(site, {
    name: 'node 1',
    hostname: 'n1',
    disk,
    print(line) {
      lines.push(line);
      onLine(line, { host, restart: () => host.start(program) });
    },
    onExit(ended) {
      exit = ended;
    },
  });
  const host = hostFor(site, computer, program);
  host.install(program.files);
  host.start(program);
  return inNewTurn(() => {
    const failure = site.drive(() => exit !== undefined);
    return { lines, exit, failure, hash: site.hash.hex(), nowUs: site.queue.nowUs };
  });
}

export const runPython = (source, options) =>
  runStepped({ command: [PYTHON, '-u', '-c', source] }, options);
