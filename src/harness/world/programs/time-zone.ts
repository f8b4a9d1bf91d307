/** The variable `TZ` of a guest. V8 has one zone for all threads, and stays in UTC. So that guest gets its own methods of `Date`. */
import { guest, perGuest, refuse, runningGuest } from './guest.ts';
import type { AnyFunction } from './patches.ts';

const [RealDate, { DateTimeFormat }] = [Date, Intl];
const { parse } = RealDate;
const { getTime, setTime } = RealDate.prototype;
const DAY_MS = 86_400_000;
/** A text with one of these is not in local time. */
const ABSOLUTE = /^[+-]?\d{4,6}(-\d\d){0,2}$|\dZ|\b(Z|GMT|UTC?|[ECMP][SD]T)\b|:[\d.]+ ?[+-]\d/i;

const zone = perGuest((): { name?: string; offsets?: Intl.DateTimeFormat } => ({}));

export const zoneName = (): string => zone().name ?? 'UTC';

function offsetMs(ms: number): number {
  const text = Number.isNaN(ms) ? '' : ((runningGuest() && zone().offsets?.format(ms)) ?? '');
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /GMT([+-])(\d+):(\d+):?(\d*)/.exec(text) ?? [];
  return (sign === '-' ? -1000 : 1000) * (3600 * +hours + 60 * +minutes + +seconds);
}

/** `ms` is a local time, read as UTC. One that is skipped or repeated has the offset from before the change. */
export function fromLocal(ms: number): number {
  if (!(Math.abs(ms) < 8e15)) return ms;
  const offsets = [offsetMs(ms - DAY_MS), offsetMs(ms + DAY_MS)] as const;
  return ms - (offsets.find((offset) => offsetMs(ms - offset) === offset) ?? offsets[0]);
}

export const parseLocal = (text: string): number =>
  ABSOLUTE.test(text) ? parse(text) : fromLocal(parse(text));

const shifted = (date: Date): Date =>
  new RealDate(getTime.call(date) + offsetMs(getTime.call(date)));
const inZone = (options?: Intl.DateTimeFormatOptions): object => ({
  ...options,
  timeZone: options?.timeZone ?? zone().name,
});

function suffixOf(date: Date): string {
  const [offset, name] = (['longOffset', 'long'] as const).map(
    (timeZoneName) =>
      new DateTimeFormat('en', inZone({ timeZoneName })).formatToParts(date).at(-1)?.value,
  );
  return `${offset === 'GMT' ? 'GMT+0000' : offset?.replace(':', '').slice(0, 8)} (${name})`;
}

function localized(name: string, real: AnyFunction): AnyFunction {
  return function (this: Date, ...args): unknown {
    if (runningGuest() === undefined) return real.apply(this, args);
    if (name.startsWith('toLocale')) return real.call(this, args[0], inZone(args[1] as object));
    if (name === 'getTimezoneOffset')
      return (getTime.call(this) - getTime.call(shifted(this))) / 60_000;
    const result = real.apply(shifted(this), args);
    if (name.startsWith('set')) return setTime.call(this, fromLocal(result as number));
    return typeof result === 'string' ? result.replace(/GMT.*/, () => suffixOf(this)) : result;
  };
}

export function setTimeZone(name: string): void {
  const own = zone();
  const isFirst = own.name === undefined;
  if (isFirst && /^(Etc\/)?(UTC)?$/.test(name)) return;
  own.name = name.replace(/^:/, '') || 'UTC';
  try {
    own.offsets = new DateTimeFormat('en', inZone({ timeZoneName: 'longOffset' }));
  } catch {
    refuse(`the time zone ${name}`);
  }
  if (!isFirst) return;
  guest().extensions.watch([RealDate.prototype, Intl]);
  for (const key of Object.getOwnPropertyNames(RealDate.prototype)) {
    if (/^([gs]et(?!UTC|Time$)|to(Locale)?(Date|Time)?String)/.test(key))
      Reflect.set(RealDate.prototype, key, localized(key, Reflect.get(RealDate.prototype, key)));
  }
  const make = ([locale, options]: unknown[]): object =>
    new DateTimeFormat(locale as string, inZone(options as object));
  Intl.DateTimeFormat = new Proxy(DateTimeFormat, {
    construct: (_, args) => make(args),
    apply: (_, __, args) => make(args),
  });
}
