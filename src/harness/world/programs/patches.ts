/** Replaces members of shared objects for the time of a synchronous run, and restores them. */

/** One of Node's overloaded functions. As the type of a method, it accepts functions with narrower parameters. */
export type AnyFunction = { method(this: unknown, ...args: unknown[]): unknown }['method'];

type Running = () => { failIfOwn(error: unknown): void } | undefined;

export class Patches {
  /** Returns the simulated process that runs. */
  readonly #running: Running;
  readonly #undo: (() => void)[] = [];

  /** Ends the run without a verdict, also while the patches are undone. */
  readonly refuse: (what: string) => void;

  constructor(running: Running, refuse: (what: string) => void) {
    this.refuse = refuse;
    this.#running = running;
  }

  define(object: object, key: PropertyKey, member: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(object, key);
    this.atEnd(() => {
      if (before === undefined) Reflect.deleteProperty(object, key);
      else Object.defineProperty(object, key, before);
    });
    Object.defineProperty(object, key, { configurable: true, ...member });
  }

  /** Only simulated processes get the replacement. Returns the real method. */
  method(object: object, key: PropertyKey, simulated: AnyFunction): AnyFunction {
    const real = Reflect.get(object, key) as AnyFunction;
    const running = this.#running;
    function value(this: unknown, ...args: unknown[]): unknown {
      const caller = running();
      if (caller === undefined) return real.apply(this, args);
      try {
        return simulated.apply(this, args);
      } catch (error) {
        caller.failIfOwn(error);
        throw error;
      }
    }
    this.define(object, key, { writable: true, value });
    return real;
  }

  atEnd(undo: () => void): void {
    this.#undo.push(undo);
  }

  restore(): void {
    for (const undo of this.#undo.splice(0).reverse()) undo();
  }
}
