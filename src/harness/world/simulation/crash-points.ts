/**
 * Random faults seldom strike between two steps of a change to several files. So the simulation tries such moments beside the run:
 * it starts the node on what a loss of power would leave.
 */
import type { FileRequest } from '../../../base/file.ts';
import type { CrashPoint } from '../../interfaces/crash-point.ts';
import type { ServerFiles } from '../../interfaces/world.ts';
import type { DiskOptions } from './disk.ts';
import type { EventQueue } from './event-queue.ts';
import { type Trial, tryStart } from './trial-start.ts';

/** Of the changes of one kind in a run, those with these numbers are tried. */
const TRIED = { replacing: [1, 12], other: [1, 2, 3, 4, 8, 16, 32] } as const;

const isDraft = (path: string): boolean => path.endsWith('.tmp');

export class CrashPoints {
  readonly tried: CrashPoint[] = [];
  readonly #queue: EventQueue;
  readonly #root: string;
  readonly #counts = new Map<string, number>();

  constructor(queue: EventQueue, root: string) {
    this.#queue = queue;
    this.#root = root;
  }

  /** Returns the listener for the disk of a node. `prepare` returns undefined if the node need not start from its files. */
  watch(
    node: number,
    prepare: () => Omit<Trial, 'root' | 'files'> | undefined,
  ): NonNullable<DiskOptions['onChange']> {
    let previous = '';
    return (request: FileRequest, filesBelow: (root: string) => ServerFiles): void => {
      if (isDraft(request.path) && request.kind !== 'rename') return;
      const change = describeChange(request);
      const step = change.replace(/[.-][0-9a-f]+\b|\d+/g, '');
      // The step before it separates a rare procedure from a frequent one with the same step.
      const count = this.#count(`${previous}, ${step}`);
      previous = step;
      const numbers: readonly number[] = isDraft(request.path) ? TRIED.replacing : TRIED.other;
      const trial = numbers.includes(count) ? prepare() : undefined;
      if (trial === undefined) return;
      const outcome = tryStart({ ...trial, root: this.#root, files: filesBelow(this.#root) });
      this.tried.push({ node, time: this.#queue.nowUs * 1000, change, ...outcome });
    };
  }

  #count(kind: string): number {
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return count;
  }
}

function describeChange(request: FileRequest): string {
  switch (request.kind) {
    case 'rename':
      return `renaming ${request.path} to ${request.to}`;
    case 'unlink':
      return `removing ${request.path}`;
    case 'truncate':
      return `cutting ${request.path} to ${request.sizeBytes} bytes`;
    default:
      return `creating ${request.path}`;
  }
}
