/** Links and evaluates ES modules by the rules of the language. */
import { types } from 'node:util';
import type { Imported, ModuleShape } from './es-module.ts';

export type Exports = Record<string, unknown>;
/** Reads the present value of an export. */
export type Reader = () => unknown;

const AMBIGUOUS: Reader = () => undefined;

/** A module as `import` sees it. */
export class Linked {
  /** Its own exports. Those of an open module are known only after it has run. */
  readonly readers = new Map<string, Reader>();
  /** Returns a promise if the module has top-level await. */
  run: () => unknown = () => undefined;
  /** Any name can be imported from it. */
  isOpen = false;
  outcome: { pending?: Promise<unknown> | undefined } | { readonly error: unknown } | undefined;
  /** The specifiers whose names it has too, as by `export *`. */
  stars: readonly string[];
  readonly #shape: ModuleShape | undefined;
  readonly #dependency: (specifier: string) => Linked;
  #namespace: Exports | undefined;

  constructor(shape: ModuleShape | undefined, dependency: (specifier: string) => Linked) {
    this.#shape = shape;
    this.stars = shape?.stars ?? [];
    this.#dependency = dependency;
  }

  readonly namespace = (): Exports => {
    this.#namespace ??= this.makeNamespace();
    return this.#namespace;
  };

  makeNamespace(more: PropertyDescriptorMap = {}): Exports {
    const namespace: Exports = Object.create(null, {
      ...more,
      [Symbol.toStringTag]: { value: 'Module' },
    });
    for (const name of [...new Set(this.#names())].sort()) {
      const get = this.#resolve(name);
      if (get !== undefined && get !== AMBIGUOUS)
        Object.defineProperty(namespace, name, { enumerable: true, get });
    }
    return Object.preventExtensions(namespace);
  }

  /** Returns the readers of its imports. */
  link(): Reader[] {
    const { imports, forwarded } = this.#shape as ModuleShape;
    this.#dependencies();
    const readerOf = (imported: Imported): Reader => {
      const { specifier, name } = imported;
      const found = this.#follow(imported);
      if (found !== undefined && found !== AMBIGUOUS) return found;
      if (found === undefined && this.#dependency(specifier).#mayGet(name)) {
        let late: Reader | undefined;
        return () => {
          late ??= this.#follow(imported);
          return late?.();
        };
      }
      const problem = found
        ? 'contains conflicting star exports for name'
        : 'does not provide an export named';
      throw new SyntaxError(`The requested module '${specifier}' ${problem} '${name}'`);
    };
    for (const imported of forwarded.values()) readerOf(imported);
    return Array.from(imports.values(), readerOf);
  }

  /** True if it or any module that it imports has top-level await. */
  awaits(seen = new Set<Linked>()): boolean {
    if (seen.has(this)) return false;
    seen.add(this);
    return this.#shape?.hasAwait === true || this.#dependencies().some((one) => one.awaits(seen));
  }

  /** Evaluates it once, after its dependencies. Returns a promise while any of them awaits. */
  evaluate(): Promise<unknown> | undefined {
    if (this.outcome === undefined) {
      // A cycle that comes back here goes on without waiting.
      this.outcome = {};
      try {
        const awaited = this.#dependencies().flatMap((one) => one.evaluate() ?? []);
        const result =
          awaited.length === 0 ? this.run() : Promise.all(awaited).then(() => this.run());
        if (types.isPromise(result))
          this.outcome = { pending: result.then(() => Object.assign(this, { outcome: {} })) };
      } catch (error) {
        this.outcome = { error };
      }
    }
    if ('error' in this.outcome) throw this.outcome.error;
    return this.outcome.pending;
  }

  #dependencies(): Linked[] {
    return this.#shape?.requests.map(this.#dependency) ?? [];
  }

  /** This module, and all whose exports it has by `export *`. */
  #withStars(): Linked[] {
    const all = new Set<Linked>([this]);
    for (const one of all) for (const specifier of one.stars) all.add(one.#dependency(specifier));
    return [...all];
  }

  #names(): string[] {
    return this.#withStars().flatMap((one) => [
      ...one.readers.keys(),
      ...(one.#shape?.forwarded.keys() ?? []),
    ]);
  }

  /** True if the name may come from an open module. A module that forwards it checks it by itself. */
  #mayGet(name = ''): boolean {
    return this.#withStars().some((one) => one.isOpen || one.#shape?.forwarded.has(name));
  }

  #follow({ specifier, name }: Imported, seen?: [Linked, string][]): Reader | undefined {
    const module = this.#dependency(specifier);
    return name === undefined ? module.namespace : module.#resolve(name, seen);
  }

  #resolve(name: string, seen: [Linked, string][] = []): Reader | undefined {
    if (this.readers.has(name)) return this.readers.get(name);
    if (seen.some(([module, asked]) => module === this && asked === name)) return undefined;
    seen.push([this, name]);
    const forwarded = this.#shape?.forwarded.get(name);
    if (forwarded !== undefined) return this.#follow(forwarded, seen);
    if (name === 'default') return undefined;
    const [found, other] = new Set(
      this.stars.flatMap((specifier) => this.#follow({ specifier, name }, seen) ?? []),
    );
    return other === undefined ? found : AMBIGUOUS;
  }
}
