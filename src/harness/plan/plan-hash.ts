/** The name of a plan: SHA-1 over its canonical text, so that equal plans have equal hashes anywhere. */
import { sha1 } from '@noble/hashes/legacy.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { Plan } from './plan.ts';
import type { PlanFault } from './plan-fault.ts';

/** The `act` under which the hashed text lists a start on a write. */
export const SERVICE_WRITE = 'service-write';

export function planHash(plan: Plan): string {
  const faults = plan.faults.map(hashedFault);
  return textHash(canonicalJson({ ...plan, faults, v: 1, umpireVersion: undefined }));
}

/** Stored results and printed seeds name their plans by this text. So it has its own names, which no version of plan.json changes. */
function hashedFault({ start, end, ...fault }: PlanFault): object {
  const { on, atMs, ...cue } = start;
  return {
    ...fault,
    ...cue,
    at: 'operation' in start && atMs === 0 ? undefined : atMs,
    ...('operation' in start && { operation: undefined, during: start.operation }),
    ...(on === 'script' && { isScripted: true }),
    ...(start.on === 'write' && {
      when: { act: SERVICE_WRITE, nth: 1, withinMs: start.withinMs, write: start.write },
      withinMs: undefined,
      write: undefined,
    }),
    heal: end.on === 'final' ? 'final' : { after: end.afterMs },
    ...('endsInCall' in end && { endsInCall: end.endsInCall }),
    ...(end.on === 'takeover' && { takeoverMs: end.withinMs }),
    ...(end.on === 'failover' && {
      failover: { withinMs: end.withinMs, leaderlessMs: end.leaderlessMs },
    }),
  };
}

export function textHash(text: string): string {
  return bytesToHex(sha1(utf8ToBytes(text)));
}

/** JSON with sorted keys and without white space. Undefined members are left out. */
export function canonicalJson(value: unknown): string {
  // This text defines the hashes of stored plans, so it must not depend on the version of a library.
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  let text = '';
  for (const key of Object.keys(value).sort()) {
    const member = (value as Readonly<Record<string, unknown>>)[key];
    if (member === undefined) continue;
    text += `${text === '' ? '' : ','}${JSON.stringify(key)}:${canonicalJson(member)}`;
  }
  return `{${text}}`;
}

/** JSON for people and files; 64-bit values are hex strings. */
export function toJson(value: unknown, indent?: number): string {
  return JSON.stringify(
    value,
    (_, inner: unknown) =>
      typeof inner === 'bigint' ? `0x${BigInt.asUintN(64, inner).toString(16)}` : inner,
    indent,
  );
}
