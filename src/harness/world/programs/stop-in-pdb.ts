/** Stops one of the Python nodes in pdb, at a simulated time. */
import { formatTime } from '../../../checker/report.ts';
import type { Moment } from '../../interfaces/machines.ts';
import type { ProgramHost } from './program-host.ts';
import type { Site } from './site.ts';

/** Call it before the nodes start. `stopped` is called when the user has left the debugger for the first time. */
export function stopInPdb(
  site: Site,
  hosts: ReadonlyMap<number, ProgramHost>,
  { time, node: wanted, place }: Moment,
  stopped: () => void,
): void {
  site.hasTerminal = true;
  const request = (): void => {
    // The nodes start after their services.
    if (hosts.size === 0) return void site.queue.after(1000, request);
    const modules = [...site.sources.keys()].filter((file) => file.endsWith('.py'));
    const hasOnlyPackages =
      modules.some((file) => file.includes('-packages/')) &&
      modules.every((file) => /\/lib\w*\/python/.test(file));
    const stops = [...hosts]
      .filter(([node]) => node === (wanted ?? node))
      .flatMap(([node, host]) => {
        const title = `stopped in node ${node}, at its first line from ${formatTime(time)} on`;
        return host.stopInPdb?.({ title, place, hasOnlyPackages }) ?? [];
      });
    site.afterStep = () => {
      if (!stops.some(({ hasStopped }) => hasStopped)) return;
      for (const stop of stops) stop.withdraw();
      site.afterStep = undefined;
      stopped();
    };
  };
  site.queue.at(Math.floor(time / 1000), request);
}
