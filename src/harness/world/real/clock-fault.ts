/**
 * Wall clocks of child processes, moved by libfaketime where it is installed. It is preloaded, reads offset
 * and rate from a file on each call, and does not change the monotonic clock, so that a server's timeouts are
 * not affected. Node.js programs need no library: see node-clock.ts.
 */

import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installAdvice } from '../../support/install-advice.ts';

const libraries = [
  '/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1',
  '/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1',
  '/usr/lib64/faketime/libfaketime.so.1',
  '/usr/lib/faketime/libfaketime.so.1',
  '/usr/local/lib/faketime/libfaketime.so.1',
];

export const faketimeLibrary: string | undefined = libraries.find((path) => existsSync(path));

type Environment = Readonly<Record<string, string>>;

/** The wall clock of one server, over all its lives. */
export interface FakeClock {
  /** Returns the program's own environment with the variables that make it read this clock. */
  environment(own?: Environment): Environment;
  set(setting: ClockSetting): void;
}

/** Keeps its file in `directory`. Returns undefined if libfaketime is not installed. */
export function faketimeClock(directory: string): FakeClock | undefined {
  if (faketimeLibrary === undefined) return undefined;
  const file = join(directory, 'clock-offset');
  writeClock(file, TRUE_CLOCK);
  return {
    environment: (own) => ({
      LD_PRELOAD: faketimeLibrary,
      FAKETIME_TIMESTAMP_FILE: file,
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      FAKETIME_NO_CACHE: '1',
      ...own,
    }),
    set: (setting) => writeClock(file, setting),
  };
}

export interface ClockSetting {
  /** The offset of the wall clock from now on. */
  readonly offsetMs: number;
  readonly ratePerMille: number;
  /** How long the process has been running: libfaketime counts a rate from its start. */
  readonly ageMs: number;
}

export const TRUE_CLOCK: ClockSetting = { offsetMs: 0, ratePerMille: 1000, ageMs: 0 };

/**
 * Renames a complete file into place, so that a reader never sees half a number. Always writes the rate,
 * because libfaketime would keep the old one otherwise.
 */
function writeClock(file: string, { offsetMs, ratePerMille, ageMs }: ClockSetting): void {
  const rate = ratePerMille / 1000;
  const seconds = ((offsetMs - ageMs * (rate - 1)) / 1000).toFixed(3);
  writeFileSync(`${file}.new`, `${seconds.startsWith('-') ? '' : '+'}${seconds} x${rate}\n`);
  renameSync(`${file}.new`, file);
}

export const NO_FAKETIME = `libfaketime is not installed (${installAdvice('libfaketime')})`;
