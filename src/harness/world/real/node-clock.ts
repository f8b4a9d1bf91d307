/**
 * The wall clock of a Node.js program, moved by a module that is preloaded into its process. It needs nothing but Node,
 * and no support from the program. `Date`, `Intl` and `Temporal.Now` change, but timers and the monotonic clock are not affected.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClockSetting, type FakeClock, TRUE_CLOCK } from './clock-fault.ts';

const MODULE_FILE = 'fake-clock.cjs';
const SETTING_FILE = 'fake-clock.json';
/** Shorter than the shortest period of a strobe. */
const READ_EVERY_MS = 5;

/** Source text, so that it is the same in a clone, in each bundle and in a container. */
const MODULE = `'use strict';
const { readFileSync } = require('node:fs');
const file = require('node:path').join(__dirname, '${SETTING_FILE}');
const trueNow = Date.now;
let setting = { offsetMs: 0, rate: 1, sinceMs: 0 };
let readMs = -Infinity;

Date.now = function now() {
  const trueMs = trueNow();
  if (Math.abs(trueMs - readMs) >= ${READ_EVERY_MS}) {
    try {
      setting = JSON.parse(readFileSync(file, 'utf8'));
      readMs = trueMs;
    } catch {
      // The harness is writing the file. The last setting holds until the next call.
    }
  }
  return Math.round(trueMs + setting.offsetMs + (trueMs - setting.sinceMs) * (setting.rate - 1));
};

globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
  apply: () => new Date().toString(),
  construct: (target, args, newTarget) =>
    Reflect.construct(target, args.length === 0 ? [Date.now()] : args, newTarget),
});

const { prototype } = Intl.DateTimeFormat;
const { formatToParts } = prototype;
const { get: formatOf } = Object.getOwnPropertyDescriptor(prototype, 'format');
prototype.formatToParts = function (date = Date.now()) {
  return formatToParts.call(this, date);
};
Object.defineProperty(prototype, 'format', {
  get() {
    return (date = Date.now()) => formatOf.call(this)(date);
  },
});

if (globalThis.Temporal !== undefined) {
  const { Now, Instant } = Temporal;
  const zoned = (zone = new Intl.DateTimeFormat().resolvedOptions().timeZone) =>
    Instant.fromEpochMilliseconds(Date.now()).toZonedDateTimeISO(zone);
  Now.instant = () => Instant.fromEpochMilliseconds(Date.now());
  Now.zonedDateTimeISO = zoned;
  for (const kind of ['DateTime', 'Date', 'Time'])
    Now['plain' + kind + 'ISO'] = (zone) => zoned(zone)['toPlain' + kind]();
}
`;

/**
 * Writes the module into `directory`, which the program sees as `seenAs`. The setting is a file beside it, so it
 * outlasts a restart of the program.
 */
export function nodeClock(directory: string, seenAs: string = directory): FakeClock {
  // The file is written in place, because Windows refuses to replace a file that a reader has open.
  const set = ({ offsetMs, ratePerMille }: ClockSetting): void => {
    const setting = { offsetMs, rate: ratePerMille / 1000, sinceMs: Date.now() };
    writeFileSync(join(directory, SETTING_FILE), JSON.stringify(setting));
  };
  writeFileSync(join(directory, MODULE_FILE), MODULE);
  set(TRUE_CLOCK);
  const preload = `--require ${JSON.stringify(`${seenAs}/${MODULE_FILE}`)}`;
  return {
    set,
    environment: (own = {}) => ({ ...own, NODE_OPTIONS: `${preload} ${own.NODE_OPTIONS ?? ''}` }),
  };
}
