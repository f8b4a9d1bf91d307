/**
 * The harness reads a system before its first operation. The checkers assume an empty one, so this file turns the data of those
 * reads into something that they accept.
 */
import { isNumber } from '../history/numbers.ts';
import { canonicalText } from '../history/values.ts';
import type { Operation } from '../history.ts';
import type { DeclaredName } from '../models/vocabulary.ts';

/** The ids of these reads begin with it. */
export const INITIAL_ID = 'initial-';

/** For the checkers of a single value: the update that gives an empty system that value, and the values that it takes. */
const updates: Partial<Record<DeclaredName, readonly [string, (value: unknown) => boolean]>> = {
  register: ['write', () => true],
  'cas-register': ['write', () => true],
  kv: ['put', (value) => typeof value === 'string'],
  counter: ['add', isNumber],
  'counter-bounds': ['add', isNumber],
  'g-counter': ['add', Number.isInteger],
  'pn-counter': ['add', Number.isInteger],
};

/** The other checkers whose reads list elements. */
const OF_LISTS: readonly string[] = [
  'grow-only-set',
  'append-list',
  'causal-reverse',
] satisfies DeclaredName[];

const isInitial = ({ invoke }: Operation): boolean => invoke.op?.startsWith(INITIAL_ID) === true;

/** `name` is that of a built-in checker or model. If the model states its own `init`, the initial read has to find that value. */
export function fromInitialState(
  name: string | undefined,
  operations: readonly Operation[],
  { init, add = 'add' }: { readonly init?: unknown; readonly add?: string | undefined } = {},
): readonly Operation[] {
  const reads = operations.filter(isInitial);
  if (name === undefined || reads.length === 0) return operations;
  if (name === 'set-full') {
    // The initial elements count as added, so that their loss is found too.
    const adds = reads.flatMap((read) =>
      [read.completion?.value].flat().map((value) => asUpdate(read, add, value)),
    );
    return withoutInitialElements([...adds, ...operations], reads, false);
  }
  if (OF_LISTS.includes(name))
    return withoutInitialElements(operations, reads, name === 'append-list');
  if (init) return operations;
  const [f, accepts] = updates[name as DeclaredName] ?? [];
  return operations.map((operation) => {
    const value = operation.completion?.value;
    const isUpdate = f !== undefined && isInitial(operation) && accepts?.(value) === true;
    return isUpdate ? asUpdate(operation, f, value) : operation;
  });
}

function asUpdate(read: Operation, f: string, value: unknown): Operation {
  const completion = read.completion && { ...read.completion, f, value };
  return { ...read, f, invoke: { ...read.invoke, f, value }, completion };
}

/**
 * Removes the initial elements from each answer. If a client adds such an element again, a set lists it once and a table
 * twice. So its last copy stays, unless `keepsCopies` says that each add makes a new one.
 */
function withoutInitialElements(
  operations: readonly Operation[],
  reads: readonly Operation[],
  keepsCopies: boolean,
): readonly Operation[] {
  const initial = new Map(reads.map((read) => [read.key, read]));
  const nameOf = (key: string | undefined, value: unknown): string =>
    canonicalText([key ?? '', value ?? null]);
  /** For each element, the place in the history from which it may have been added. */
  const addedAt = new Map<string, number>();
  for (const { key, invoke, completion } of operations.toReversed())
    if (completion?.type !== 'fail') addedAt.set(nameOf(key, invoke.value), invoke.index);
  return operations.map((operation) => {
    const { f, key, completion } = operation;
    const first = initial.get(key);
    const [before, listed] = [first?.completion?.value, completion?.value];
    if (f !== first?.f || !completion || !Array.isArray(before) || !Array.isArray(listed))
      return operation;
    const left = countsOf(before.map((value) => nameOf(key, value)));
    const names = listed.map((value) => nameOf(key, value));
    const copies = countsOf(names);
    const value = listed.filter((_, index) => {
      const name = names[index] as string;
      const isAdded = !keepsCopies && (addedAt.get(name) ?? Infinity) < completion.index;
      if (!left.get(name) || (isAdded && copies.get(name) === 1)) return true;
      left.set(name, (left.get(name) as number) - 1);
      copies.set(name, (copies.get(name) as number) - 1);
      return false;
    });
    return { ...operation, completion: { ...completion, value } };
  });
}

function countsOf(names: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
