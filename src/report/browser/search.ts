/**
 * `path:/r/3 client:4 server:2 f:write err:ConnectionLoss outcome:info word`: every term must match. The search covers operations,
 * findings, faults, log lines and messages. For operations, a text term is looked up once in the dictionary, so a query costs one
 * pass over small integers.
 */
import { clientEndpoint } from '../../harness/messages/message-trace.ts';
import { operationTypes } from '../payload.ts';
import { type TextColumn, textColumns } from './columns.ts';
import type { Hit, Item, Scene } from './scene.ts';

interface Test {
  readonly operation: (row: number) => boolean;
  /** Absent if only operations have the field. */
  readonly item?: (item: Item) => boolean;
  readonly isText?: true;
}

const textFields = new Map<string, readonly TextColumn[]>(
  Object.entries({
    path: ['key', 'value', 'result'],
    key: ['key'],
    value: ['value', 'result'],
    session: ['session'],
    err: ['error'],
    error: ['error'],
    f: ['f'],
    op: ['op'],
  } as const),
);

export interface SearchResult {
  /** Null if the query is empty or not valid. All operations are then drawn alike. */
  readonly matches: Uint8Array | null;
  /** By time. */
  readonly hits: readonly (Hit & { readonly time: number })[];
  readonly error?: string;
}

export function search(query: string, scene: Scene): SearchResult {
  const { operations, items, payload } = scene;
  const terms = query.trim().split(/\s+/).filter(Boolean);
  if (terms.length === 0) return { matches: null, hits: [] };
  const tests: Test[] = [];
  for (const term of terms) {
    const test = testOf(term, scene);
    if (typeof test === 'string') return { matches: null, hits: [], error: test };
    tests.push(test);
  }
  const hits = (['finding', 'fault', 'line', 'message'] as const).flatMap((kind) =>
    items[kind].flatMap((item, index): SearchResult['hits'] =>
      tests.every((test) => test.item?.(item)) ? [{ kind, index, time: item.time }] : [],
    ),
  );
  // A finding may describe its operations in other words than the history, such as `setData /r/1` for `cas r1`.
  const described = new Set(
    hits.flatMap(({ kind, index }) => (kind === 'finding' && payload.anomalies[index]?.rows) || []),
  );
  const matches = new Uint8Array(operations.count);
  for (let row = 0; row < operations.count; row++) {
    const isDescribed = described.has(row);
    if (!tests.every((test) => (isDescribed && test.isText) || test.operation(row))) continue;
    matches[row] = 1;
    hits.push({ kind: 'op', index: row, time: operations.start[row] as number });
  }
  return { matches, hits: hits.sort((a, b) => a.time - b.time) };
}

function testOf(term: string, scene: Scene): Test | string {
  const { payload, operations } = scene;
  const colon = term.indexOf(':');
  const field = colon > 0 ? term.slice(0, colon).toLowerCase() : '';
  const wanted = term.slice(colon + 1).toLowerCase();
  const isPosition = field === payload.positionName;
  const columns = isPosition ? (['position'] as const) : textFields.get(field);
  const isField = columns !== undefined || numberFields.has(field) || outcomeFields.has(field);
  // Words that are copied from a sentence come with its quotes and punctuation.
  if (!isField)
    return textTest(term.toLowerCase().replace(PUNCTUATION, '') || term, shownColumns, scene);
  if (wanted === '') return { operation: () => true, item: () => true };
  if (outcomeFields.has(field)) {
    const type = operationTypes.findIndex((name) => name.startsWith(wanted));
    if (type < 0) return `“${wanted}” is not an outcome. Use ${operationTypes.join(', ')}.`;
    return { operation: (row) => operations.type[row] === type };
  }
  const column = numberFields.get(field);
  if (column !== undefined) {
    const number = Number(wanted.replace(/^[a-z]+(?=\d)/, ''));
    if (!Number.isInteger(number)) return `“${wanted}” is not a number. An example is ${field}:4.`;
    const end = column === 'node' ? number : clientEndpoint(number);
    return {
      operation: (row) => operations[column][row] === number,
      ...(column !== 'index' && { item: ({ ends }: Item) => ends.includes(end) }),
    };
  }
  const test = textTest(wanted, columns ?? textColumns, scene);
  return isPosition || field === 'path' ? test : { operation: test.operation };
}

/** The id of an operation in the plan, such as `c3-1`, is not shown, so only `op:` searches it. */
const shownColumns = textColumns.filter((column) => column !== 'op');
const PUNCTUATION = /^["“(]+|["”),;:.]+$/g;
const outcomeFields = new Set(['outcome', 'type']);
const numberFields = new Map<string, 'client' | 'node' | 'index'>([
  ['client', 'client'],
  ['server', 'node'],
  ['node', 'node'],
  ['index', 'index'],
]);

/** Any part of a word matches, but only a whole number: `3-1` finds neither `3-10` nor `13-1`. */
function patternOf(wanted: string): RegExp {
  const before = /^\d/.test(wanted) ? '(?<!\\d)' : '';
  const after = /\d$/.test(wanted) ? '(?!\\d)' : '';
  return new RegExp(before + wanted.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&') + after, 'i');
}

function textTest(
  wanted: string,
  columns: readonly TextColumn[],
  { payload, operations }: Scene,
): Test {
  const pattern = patternOf(wanted);
  const hits = new Uint8Array(payload.texts.length);
  for (const [index, text] of payload.texts.entries()) {
    if (pattern.test(text)) hits[index] = 1;
  }
  hits[0] = 0;
  const arrays = columns.map((column) => operations.texts[column]);
  return {
    operation: (row) => arrays.some((array) => hits[array[row] as number] === 1),
    item: ({ text }) => pattern.test(text),
    isText: true,
  };
}
