/** The outcomes of a power loss, and the kinds of damage to a file, as choices of a search. */

import type { Choices } from '../interfaces/search.ts';
import { type Fates, SECTOR_BYTES } from '../world/disk/crash-model.ts';

/** The offsets at which a write of this size is torn, or a file of this size is damaged. */
export type Offsets = (sizeBytes: number) => readonly number[];

export const middle: Offsets = (sizeBytes) => [sizeBytes >> 1];
export const endsAndMiddle: Offsets = (sizeBytes) => [
  ...new Set([0, sizeBytes >> 1, sizeBytes - 1]),
];
export const everyByte: Offsets = (length) => Array.from({ length }, (_, offset) => offset);

/** All unflushed changes are lost; or each is lost or kept by itself; or one write may also be torn at these offsets. */
export type Loss = 'total' | 'untorn' | Offsets;

export function chooseFates(choices: Choices, loss: Loss): Fates {
  const isTotal = loss === 'total' || choices.chance(200);
  let mayTear = typeof loss === 'function';
  const noted = <const T extends string>(subject: string, fates: readonly T[]): T => {
    const fate = choices.pick(fates);
    choices.noteFault(`${subject} is ${fate}.`);
    return fate;
  };
  return {
    isTotal,
    isNameLost: () => isTotal || noted('The next change of a name', ['lost', 'kept']) === 'lost',
    ofChange: () =>
      isTotal
        ? 'lost'
        : noted('The next change of a file', mayTear ? ['lost', 'kept', 'torn'] : ['lost', 'kept']),
    ofTear(sizeBytes, forms) {
      mayTear = false;
      const form = choices.pick(forms);
      if (form === 'sectors') return { form, prefixBytes: 0 };
      const prefixBytes = choices.pick((loss as Offsets)(sizeBytes));
      const rest = form === 'size' ? ', and so does the new size' : '';
      choices.noteFault(`${prefixBytes} of its ${sizeBytes} bytes survive${rest}.`);
      return { form, prefixBytes };
    },
    isSectorKept: () => noted('Its next sector', ['lost', 'kept']) === 'kept',
  };
}

/** Each returns the new content, or undefined for a file that is gone. */
const damages = {
  'has a flipped bit': (bytes, at) => bytes.with(at, (bytes[at] ?? 0) ^ (1 << (at % 8))),
  'is cut': (bytes, at) => bytes.slice(0, at),
  'has a sector of zeros': (bytes, at) => bytes.slice().fill(0, at, at + SECTOR_BYTES),
  'is removed': () => undefined,
} satisfies Record<string, (bytes: Uint8Array, at: number) => Uint8Array | undefined>;

export type FileDamage = keyof typeof damages;
export const FILE_DAMAGES = Object.keys(damages) as readonly FileDamage[];

/** The size without the zeros at the end, because logs are allocated ahead. */
export function usedBytesOf(bytes: Uint8Array): number {
  let { length } = bytes;
  while (length > 0 && bytes[length - 1] === 0) length--;
  return length;
}

/** Changes the used part of one of `files`, and returns the offset. */
export function damageFile(
  choices: Choices,
  files: Map<string, Uint8Array>,
  { name, kind, offsets }: Readonly<{ name: string; kind: FileDamage; offsets: Offsets }>,
): number {
  const bytes = files.get(name) as Uint8Array;
  const usedBytes = usedBytesOf(bytes);
  const at = kind === 'is removed' ? 0 : choices.pick(offsets(usedBytes));
  const damaged = damages[kind](bytes, at);
  choices.noteFault(
    `${name} ${kind}${damaged === undefined ? '' : ` at byte ${at} of ${usedBytes}`}.`,
  );
  if (damaged === undefined) files.delete(name);
  else files.set(name, damaged);
  return at;
}
