/** The disk of a searched server, and the faults that end its process between two file operations. */
import type { FileRequest, FileResult } from '../../../base/file.ts';
import { Prng } from '../../../base/prng.ts';
import { chooseFates, type Loss } from '../../../harness/search/disk-outcomes.ts';
import type { Choices } from '../../../harness/search/search.ts';
import { SimulatedDisk } from '../../../harness/world/simulation/disk.ts';
import { EventQueue } from '../../../harness/world/simulation/event-queue.ts';
import { TraceHash } from '../../../harness/world/simulation/trace-hash.ts';
import type { ServerFiles } from '../../../harness/world/world.ts';

export const ROOT = '/disk';

const READS: readonly FileRequest['kind'][] = ['list', 'open', 'read'];
/** The server never reads temporary files and those that it has set aside, so the search does not vary their content. */
const UNREAD = /\.tmp$|\/aside\./;
const CRASHED = new Error('The process has crashed.');
const CRASH_PER_MILLE = 70;

export class Machine {
  readonly #choices: Choices;
  // The search makes every choice, so the disk draws nothing.
  readonly #disk = new SimulatedDisk({
    queue: new EventQueue(),
    prng: new Prng(1),
    flushLatencyUs: [0, 0],
    chances: { lostPerMille: 0, tornPerMille: 0 },
  });
  #mayCrash = false;
  #interrupted: FileRequest | undefined;

  constructor(choices: Choices) {
    this.#choices = choices;
  }

  get files(): Map<string, Uint8Array> {
    return this.#disk.filesBelow(ROOT);
  }

  replaceFiles(files: ServerFiles): void {
    this.#disk.replaceFiles(ROOT, files);
  }

  /** A hash of the files and of `more`. */
  hash(more?: unknown): string {
    const hash = new TraceHash();
    for (const [name, bytes] of this.files) hash.value(UNREAD.test(name) ? name : [name, bytes]);
    hash.value(more);
    return hash.hex();
  }

  perform(request: FileRequest): FileResult {
    if (this.#mayCrash && !READS.includes(request.kind) && this.#choices.chance(CRASH_PER_MILLE)) {
      this.#choices.note(`The next operation is ${request.kind} of ${request.path}.`);
      this.#interrupted = request;
      throw CRASHED;
    }
    return this.#disk.perform(request);
  }

  /** Ends the process before any change that `work` makes, or after the last one. */
  crashDuring(work: () => void, loss: Loss): 'kill' | 'power-loss' {
    const interrupted = this.#interrupt(work);
    if (!this.#choices.chance(250)) {
      this.losePower(loss);
      return 'power-loss';
    }
    this.#choices.note('The process is killed.');
    if (interrupted?.kind === 'flush') {
      // The writes reach the page cache, but not the medium.
      this.#disk.failure = 'flush';
      this.#disk.perform(interrupted);
      this.#disk.failure = undefined;
    }
    this.#disk.kill();
    return 'kill';
  }

  #interrupt(work: () => void): FileRequest | undefined {
    this.#mayCrash = true;
    try {
      work();
      return undefined;
    } catch (error) {
      if (error !== CRASHED) throw error;
      return this.#interrupted;
    } finally {
      this.#mayCrash = false;
    }
  }

  losePower(loss: Loss = 'total'): void {
    this.#choices.note('The power is lost.');
    const [fates, total] = [chooseFates(this.#choices, loss), chooseFates(this.#choices, 'total')];
    this.#disk.losePower(fates, (path) => (UNREAD.test(path) ? total : fates));
  }
}
