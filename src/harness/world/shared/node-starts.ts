/** Counts the starts of one node, and gives each its program. */
import { resolve } from 'node:path';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import type { NodeStart } from '../../interfaces/nodes.ts';

/** `folder` is that of the test file. */
export function withAbsoluteCwd(program: NodeProgram, folder = '.'): NodeProgram {
  return program.cwd === undefined ? program : { ...program, cwd: resolve(folder, program.cwd) };
}

export class NodeStarts {
  readonly first: NodeProgram;
  readonly #make: (start: NodeStart) => NodeProgram;
  /** The text that each file was last given. */
  readonly #written: Map<string, string>;
  #start: NodeStart = { count: 0, variant: undefined };
  /** A function that does not read the start is called only once, because it may have side effects. */
  #readsStart = false;

  constructor(make: (start: NodeStart) => NodeProgram) {
    this.#make = make;
    const get = (start: NodeStart, name: string | symbol): unknown => {
      this.#readsStart = true;
      return Reflect.get(start, name);
    };
    this.first = make(new Proxy<NodeStart>({ count: 1, variant: undefined }, { get }));
    this.#written = new Map(Object.entries(this.first.files ?? {}));
  }

  /** All files that the starts so far have given. */
  get texts(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#written);
  }

  /**
   * The program of the next start. The files of `first` must have been written. The result has only files with a new
   * text, because a node may have changed the others itself.
   */
  next(variant: string | undefined = this.#start.variant): NodeProgram {
    this.#start = { count: this.#start.count + 1, variant };
    const isNew = this.#readsStart && this.#start.count > 1;
    const program = isNew ? this.#make(this.#start) : this.first;
    const changed = Object.entries(program.files ?? {}).filter(
      ([name, text]) => this.#written.get(name) !== text,
    );
    for (const [name, text] of changed) this.#written.set(name, text);
    return { ...program, files: Object.fromEntries(changed) };
  }
}
