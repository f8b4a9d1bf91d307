/** The built-in faults of nodes, for one process of an application, as in `worker-kill`. */
import type { FaultKind, Occasion } from '../interfaces/fault-kind.ts';
import type { BackgroundProcess } from '../interfaces/processes.ts';
import { builtIn, uses } from './faults.ts';

/** Each with the runs in which a process that keeps running gets it. */
const OCCASIONS = {
  kill: 'always',
  pause: 'always',
  'power-loss': 'always',
  sigterm: 'phases',
  'clock-bump': 'always',
  'clock-strobe': 'by-name',
  'clock-rate': 'by-name',
  'slow-disk': 'by-name',
  'disk-full': 'by-name',
  'disk-error': 'by-name',
} as const satisfies Record<string, Occasion>;

/** A fault of a process, without the name of the process in front. */
export type ProcessFault = keyof typeof OCCASIONS;

/** A scheduled process may not run at all while a fault waits for it, so a pass does not require its faults. */
const OF_SCHEDULED: readonly string[] = ['kill', 'pause', 'power-loss', 'sigterm'];

function renamed(process: string, fault: string): FaultKind {
  const kind = builtIn(fault);
  return { ...kind, name: `${process}-${fault}`, title: `${process}: ${kind.title}` };
}

/** The faults with the plain names act on the serving process already, so these run only on request. */
export function servingProcessFaults(name: string): FaultKind[] {
  return Object.entries(OCCASIONS)
    .filter(([, occasion]) => occasion !== 'by-name')
    .map(([fault]) => ({ ...renamed(name, fault), occasion: 'on-request' }));
}

export function backgroundFaults({ name, schedule }: BackgroundProcess): FaultKind[] {
  return Object.entries(OCCASIONS)
    .filter(([fault]) => schedule === undefined || OF_SCHEDULED.includes(fault))
    .map(([fault, occasion]): FaultKind => {
      // A background process is no leader, so no fault of it waits for a failover.
      const { isolating: _, ...kind } = renamed(name, fault);
      return {
        ...kind,
        process: name,
        occasion: schedule === undefined ? occasion : 'phases',
        needs: uses(kind, 'set-clock') ? [...kind.needs, IN_SIMULATION] : kind.needs,
      };
    });
}

const IN_SIMULATION: FaultKind['needs'][number] = {
  of: 'world',
  whyNot: ({ name }) =>
    name === 'simulation' ? undefined : 'a real background process cannot be asked for its clock',
};
