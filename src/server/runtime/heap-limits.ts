/** Limits how far the memory of V8 grows between two collections. Only for a process that runs nothing but a server. */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** So much memory V8 may use for new objects before it looks which of them are still needed. */
const NEW_OBJECTS_MAX_BYTES = 24 * 2 ** 20;
/** The memory of old objects may always grow by so much. */
const OLD_GROWTH_MIN_BYTES = 16 * 2 ** 20;

/** Sets the limits now, and again after each collection. */
export function limitHeap(): void {
  const flags = new Map<string, number>();
  const set = (name: string, value: number): void => {
    if (flags.get(name) !== value) setFlagsFromString(`--${name}=${value}`);
    flags.set(name, value);
  };
  const limit = (): void => {
    for (const space of getHeapSpaceStatistics()) {
      if (space.space_name === 'old_space') {
        set('heap-growing-percent', oldGrowthPercent(space.space_used_size));
      } else if (space.space_name === 'new_space') {
        set('semi-space-growth-factor', newGrowthFactor(space.space_size));
      }
    }
  };
  limit();
  new PerformanceObserver(limit).observe({ entryTypes: ['gc'] });
}

/**
 * V8 lets old objects grow to several times of what is in use before it frees the rest. With growth by half, the server has
 * 40 MB less after many writes. A small heap may grow by more: V8 counts new array buffers as growth too, and would
 * otherwise search all of its memory five times a second.
 */
function oldGrowthPercent(usedBytes: number): number {
  const percent = (100 * OLD_GROWTH_MIN_BYTES) / Math.max(usedBytes, 2 ** 20);
  // Steps of 50, so that the flag seldom changes.
  return 50 * Math.ceil(percent / 50);
}

/**
 * From Node.js 22 on, new objects may take 128 MB. Until then none of their array buffers are freed either, so V8 searches
 * all of its memory again and again. That takes a fifth of the time of large writes. The limit itself can only be set when
 * a process starts, but the growth can be stopped later.
 */
function newGrowthFactor(sizeBytes: number): number {
  if (sizeBytes >= NEW_OBJECTS_MAX_BYTES) return 1;
  // V8 begins with a power of two, so doubling alone would pass the limit.
  return 3 * sizeBytes === NEW_OBJECTS_MAX_BYTES ? 3 : 2;
}
