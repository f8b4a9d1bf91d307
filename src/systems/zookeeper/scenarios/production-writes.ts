/** The writes of the workload `production`, as its plans name them. */

export interface Writes {
  readonly bytes: number;
  readonly requests?: number;
}

/** An operation of the workload `steady`. */
export interface Load {
  readonly requests: number;
  readonly depth: number;
}

export const SMALL_NODE = '/production';
export const LARGE_NODES = [0, 1, 2, 3, 4, 5].map((index) => `${SMALL_NODE}/${index}`);
