/** Finds the parts of a state that a function of a model reads, and the steps that last changed them. */
import { equal } from './value.ts';

type Path = readonly string[];

export interface Read<Step> {
  /** Such as `acceptors.a1.promised` or `status[54]`. */
  readonly name: string;
  readonly value: unknown;
  /** Undefined if it still has its initial value. */
  readonly changedBy: Step | undefined;
}

/**
 * `behaviour` begins with the initial state, which has no step. `use` gets its last state. The part that changed last comes first.
 */
export function readsOf<S extends object, Step>(
  use: (state: S) => unknown,
  last: S,
  behaviour: Iterable<readonly [state: S, step: Step | undefined]>,
): Read<Step>[] {
  const reads = pathsRead(use, last).map((path) => ({
    path,
    value: undefined as unknown,
    changedBy: undefined as Step | undefined,
    place: 0,
  }));
  let place = 0;
  for (const [state, step] of behaviour) {
    for (const read of reads) {
      const value = valueAt(state, read.path);
      const isChanged = value !== read.value && !isSame(value, read.value);
      if (isChanged) Object.assign(read, { value, changedBy: step, place });
    }
    place++;
  }
  return reads
    .sort((a, b) => b.place - a.place)
    .map(({ path, value, changedBy }) => ({ name: nameOf(path), value, changedBy }));
}

const isSame = (a: unknown, b: unknown): boolean =>
  a !== undefined && b !== undefined && equal(a, b);

const valueAt = (state: unknown, path: Path): unknown =>
  path.reduce((part, key) => Object(part)[key], state);

const nameOf = (path: Path): string =>
  path
    .map((key) => (/^\d+$/.test(key) ? `[${key}]` : `.${key}`))
    .join('')
    .replace(/^\./, '') || 'the state';

/** A list that is searched or counted, and a record whose keys are listed, count as read whole. */
function pathsRead<S extends object>(use: (state: S) => unknown, state: S): Path[] {
  const root: Part = { parts: new Map(), isWhole: false };
  try {
    use(watched(state, root) as S);
  } catch {
    // An impossible step throws. What it has read until then is its explanation.
  }
  const leaves = ({ parts, isWhole }: Part, path: Path): Path[] =>
    isWhole || parts.size === 0
      ? [path]
      : [...parts].flatMap(([key, part]) => leaves(part, [...path, key]));
  return [...root.parts].flatMap(([key, part]) => leaves(part, [key]));
}

interface Part {
  readonly parts: Map<string, Part>;
  isWhole: boolean;
  view?: unknown;
}

function watched(value: unknown, part: Part): unknown {
  if (typeof value !== 'object' || value === null) return value;
  // A proxy of a frozen object would have to return the members themselves.
  const copy = Array.isArray(value) ? [...value] : { ...value };
  part.view ??= new Proxy(copy, {
    get(target, key): unknown {
      if (typeof key === 'symbol' || key in Object.getPrototypeOf(target)) {
        part.isWhole ||= Array.isArray(target);
        return Reflect.get(target, key);
      }
      const inner = part.parts.get(key) ?? { parts: new Map(), isWhole: false };
      part.parts.set(key, inner);
      return watched(Reflect.get(target, key), inner);
    },
    has(target, key): boolean {
      if (typeof key === 'string' && !part.parts.has(key))
        part.parts.set(key, { parts: new Map(), isWhole: false });
      return key in target;
    },
    ownKeys(target): (string | symbol)[] {
      part.isWhole = true;
      return Reflect.ownKeys(target);
    },
  });
  return part.view;
}
