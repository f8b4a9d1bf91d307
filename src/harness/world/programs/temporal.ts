/** Puts `Temporal.Now` on the clock and in the zone of the running guest. */
import { guest } from './guest.ts';
import type { AnyFunction, Patches } from './patches.ts';
import { refusal } from './refusals.ts';
import { zoneName } from './time-zone.ts';

type Zoned = Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => object>;

interface TemporalObject {
  readonly Now: object;
  readonly Instant: {
    fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Zoned };
  };
}

export function patchTemporal(patches: Patches): void {
  const temporal: TemporalObject | undefined = Reflect.get(globalThis, 'Temporal');
  if (temporal === undefined) return;
  const instant = () => temporal.Instant.fromEpochMilliseconds(guest().dateMs());
  const zoned = (zone: unknown = zoneName()): Zoned => instant().toZonedDateTimeISO(zone);
  const simulated: Readonly<Record<string, AnyFunction>> = {
    instant,
    timeZoneId: zoneName,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
  for (const name of Object.getOwnPropertyNames(temporal.Now))
    patches.method(temporal.Now, name, simulated[name] ?? refusal(`Temporal.Now.${name}`));
}
