/** `node:perf_hooks` on the simulated clock. Computing takes no time, so the event loop is always idle and never late. */

import real from 'node:perf_hooks';
import { guest, perGuest, refuse } from './guest.ts';
import { zeroed } from './machine-figures.ts';
import { refusing } from './refusals.ts';

interface Entry {
  readonly name: string;
  readonly entryType: 'mark' | 'measure';
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

type Moment = string | number | undefined;
type Usage = { readonly idle: number };

/** The collector and the timing of `fetch` report nothing. */
const SILENT_TYPES = ['gc', 'resource'];

const timeline = perGuest(() => new Set<Entry>());

const entries = (type?: string, name?: string): Entry[] =>
  [...timeline()]
    .filter((one) => one.entryType === (type ?? one.entryType) && one.name === (name ?? one.name))
    .sort((one, other) => one.startTime - other.startTime);

function added(entry: Entry): Entry {
  timeline().add(entry);
  return entry;
}

function timeOf(moment: Moment): number | undefined {
  if (typeof moment !== 'string') return moment;
  const mark = entries('mark', moment).at(-1);
  if (mark === undefined)
    throw new DOMException(`The "${moment}" performance mark has not been set`, 'SyntaxError');
  return mark.startTime;
}

function measure(
  name: string,
  from?: string | { start?: Moment; end?: Moment; duration?: number; detail?: unknown },
  to?: string,
): Entry {
  const options = typeof from === 'object' ? from : { start: from, end: to };
  const { duration, detail = null } = options;
  const start = timeOf(options.start);
  const end =
    timeOf(options.end) ?? (duration === undefined ? guest().uptimeMs() : (start ?? 0) + duration);
  const startTime = start ?? end - (duration ?? end);
  return added({ name, entryType: 'measure', startTime, duration: end - startTime, detail });
}

const clearer =
  (type: string) =>
  (name?: string): void => {
    for (const entry of entries(type, name)) timeline().delete(entry);
  };

export function eventLoopUtilization(first?: Usage, second?: Usage): object {
  const [later, earlier] = second === undefined ? [undefined, first] : [first, second];
  return {
    idle: (later?.idle ?? guest().uptimeMs()) - (earlier?.idle ?? 0),
    active: 0,
    utilization: 0,
  };
}

export const performanceObject = perGuest((owner): object => ({
  ...refusing('performance', real.performance, 0),
  now: () => owner.uptimeMs(),
  timeOrigin: owner.dateMs() - owner.uptimeMs(),
  nodeTiming: {
    ...zeroed(refusing('performance.nodeTiming', real.performance.nodeTiming, 0)),
    uvMetricsInfo: {},
    uvMetricsInfoBigInt: {},
  },
  eventLoopUtilization,
  mark: (name: string, { startTime = owner.uptimeMs(), detail = null } = {}) =>
    added({ name, entryType: 'mark', startTime, duration: 0, detail }),
  measure,
  getEntries: () => entries(),
  getEntriesByType: (type: string) => entries(type),
  getEntriesByName: (name: string, type?: string) => entries(type, name),
  clearMarks: clearer('mark'),
  clearMeasures: clearer('measure'),
  markResourceTiming(): void {},
}));

export class PerformanceObserver {
  static readonly supportedEntryTypes: readonly string[] = SILENT_TYPES;

  observe({ type = '', entryTypes = [type] }: { type?: string; entryTypes?: string[] } = {}): void {
    for (const one of entryTypes)
      if (!SILENT_TYPES.includes(one)) refuse(`a PerformanceObserver of "${one}"`);
  }

  disconnect(): void {}

  takeRecords(): never[] {
    return [];
  }
}

/** Node's histogram has the times between its samples, so a loop without delay shows the resolution. */
function monitorEventLoopDelay({ resolution = 10 } = {}): object {
  const histogram = real.createHistogram();
  const sample = (): boolean => {
    histogram.record(resolution * 1e6);
    return true;
  };
  const disable = (): boolean => true;
  return Object.assign(histogram, {
    enable: sample,
    reset: sample,
    disable,
    [Symbol.dispose]: disable,
  });
}

export const perfHooks = (): object => ({
  ...{ PerformanceObserver, monitorEventLoopDelay, eventLoopUtilization },
  performance: performanceObject(),
  createHistogram: real.createHistogram,
});
