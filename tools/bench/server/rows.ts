/** The requests that are counted. After the warm-up V8 has compiled the functions that matter. */
import { scaled } from '../scale.ts';
export type RequestName = 'getData' | 'setData' | 'create' | 'multi' | 'getChildren';

export interface Row {
  readonly id: string;
  readonly title: string;
  readonly request: RequestName;
  /** Size of the ensemble; its servers share the requests. */
  readonly servers: number;
  readonly warmUp: number;
  readonly counted: number;
}

/** Each row is counted so many times, and the least figure counts: V8 may compile a function again at any time. */
export const WINDOWS = scaled(4);

const solo = { servers: 1, warmUp: 12_000, counted: 480 };

const fullRows: readonly Row[] = [
  { ...solo, id: 'read', title: 'read of 100 B', request: 'getData' },
  { ...solo, id: 'write', title: 'write of 100 B', request: 'setData' },
  { ...solo, id: 'create', title: 'create with 100 B', request: 'create', warmUp: 6000 },
  { ...solo, id: 'multi', title: 'multi of 10 writes', request: 'multi', warmUp: 2400 },
  {
    ...{ id: 'list', title: 'list of 1,000 children', request: 'getChildren' },
    ...{ servers: 1, warmUp: 240, counted: 12 },
  },
  {
    ...{ id: 'ensemble-write', title: 'write of 100 B, three servers', request: 'setData' },
    ...{ servers: 3, warmUp: 6000, counted: 480 },
  },
  {
    ...{ id: 'ensemble-multi', title: 'multi of 10, three servers', request: 'multi' },
    ...{ servers: 3, warmUp: 2400, counted: 240 },
  },
];

export const rows: readonly Row[] = fullRows.map((row) => ({
  ...row,
  warmUp: scaled(row.warmUp),
  counted: scaled(row.counted),
}));
