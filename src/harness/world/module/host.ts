/** The node's end of the calls to a module. It runs in the process of the node, which may be a simulated one. */
import { messageOf } from '../../../base/thrown.ts';
import { UNTRANSLATED } from '../../../build/typescript-project.ts';
import { plainValue } from '../../../checker/history/plain-value.ts';
import {
  MODULE_START,
  type ModuleCall,
  type ModuleReply,
  type Thrown,
} from '../../interfaces/module-calls.ts';
import { crossesWhole, lineOf, messageIn } from './channel.ts';

type Exports = Readonly<Record<string, unknown>>;
type Method = (...args: unknown[]) => unknown;

const CAUSES_MAX = 5;
/** So many different errors of one life go to its log, with their stacks. */
const LOGGED_MAX = 20;
const BUILT_IN: readonly unknown[] = [null, Object.prototype, Function.prototype, Error.prototype];

export async function startModule(namespace: Exports): Promise<void> {
  await functionsOf(namespace).get('start')?.(JSON.parse(process.env[MODULE_START] ?? '{}'));
}

/** Starts the module, and resolves with the function that takes the lines of the harness. `onThrown` sees each error of a call. */
export async function hostModule(
  namespace: Exports,
  send: (line: string) => void,
  onThrown: (thrown: unknown) => void = () => {},
): Promise<(line: string) => void> {
  await startModule(namespace);
  // `start` may have assigned some of them.
  const functions = functionsOf(namespace);
  functions.delete('start');
  const logged = new Set<string>();

  async function answer({ f, key, value }: ModuleCall): Promise<ModuleReply> {
    if (f === undefined) return { type: 'returned' };
    const run = functions.get(f);
    if (run === undefined) {
      const others = [...functions.keys()].join(', ') || 'none';
      return { type: 'mistake', text: `the module exports no operation ${f}. It has: ${others}` };
    }
    try {
      return returned(f, await run(value, key));
    } catch (thrown) {
      onThrown(thrown);
      const { code, stack = messageOf(thrown) } = Object(thrown) as NodeJS.ErrnoException;
      if (code === UNTRANSLATED) return { type: 'mistake', text: messageOf(thrown) };
      if (typeof thrown === 'function' || typeof thrown === 'symbol')
        return { type: 'mistake', text: `${f} threw a ${typeof thrown}; throw an Error or data` };
      const kind = `${f} ${/^\w*/.exec(stack)} ${/^ +at .*/m.exec(stack)}`;
      if (logged.size < LOGGED_MAX && !logged.has(kind))
        process.stderr.write(`${f} threw ${stack}\n`);
      if (logged.size < LOGGED_MAX) logged.add(kind);
      return { type: 'threw', error: describe(thrown) };
    }
  }

  send(lineOf({}));
  return (line) => {
    const { id, ...call } = messageIn(line) as ModuleCall & { readonly id: number };
    // An error of this host must not end the process, because that would count as a crash of the node.
    const failed = (error: unknown): string => {
      const text = `Umpire could not pass on the result of ${call.f}: ${messageOf(error)}`;
      return lineOf({ type: 'mistake', text, id });
    };
    void answer(call)
      .then((reply) => lineOf({ ...reply, id }))
      .catch(failed)
      .then(send);
  };
}

/** An object and the prototypes of its classes, without those of the language. */
const chainOf = (object: object): object[] =>
  BUILT_IN.includes(object) ? [] : [object, ...chainOf(Object.getPrototypeOf(object))];

const membersOf = (object: object): string[] =>
  [...new Set(chainOf(object).flatMap((one) => Object.getOwnPropertyNames(one)))].filter(
    (name) => name !== 'constructor',
  );

/** The functions may belong to the default export, such as an instance. CommonJS may have a default export within that one. */
function functionsOf(namespace: Exports): Map<string, Method> {
  const first = Object(namespace.default) as Exports;
  const functions = new Map<string, Method>();
  for (const owner of [Object(first.default) as Exports, first, namespace])
    for (const holder of chainOf(owner).reverse())
      for (const name of Object.getOwnPropertyNames(holder)) {
        // An export may be a getter. That of a class is not an operation, and may throw.
        const value: unknown =
          holder === owner ? owner[name] : Object.getOwnPropertyDescriptor(holder, name)?.value;
        if (typeof value === 'function' && name !== 'default' && name !== 'constructor')
          functions.set(name, value.bind(owner));
      }
  return functions;
}

function returned(f: string, value: unknown): ModuleReply {
  try {
    return { type: 'returned', ...(value !== undefined && { value: plainValue(value) }) };
  } catch (error) {
    return { type: 'mistake', text: `${f} returned what cannot be stored: ${messageOf(error)}` };
  }
}

function describe(thrown: unknown, depth = 0): Thrown {
  if (!(thrown instanceof Error) && crossesWhole(thrown)) return { value: thrown };
  const error = Object(thrown) as Partial<Error>;
  const classes = chainOf(error).flatMap((one) =>
    Object.hasOwn(one, 'constructor') ? one.constructor.name : [],
  );
  const { name = 'Error', message = messageOf(thrown), stack = message, cause } = error;
  const fields = membersOf(error)
    .filter((one) => !['name', 'message', 'stack', 'cause'].includes(one))
    .flatMap((one) => fieldOf(error, one));
  return {
    ...{ classes, name: String(name), message: String(message), stack: String(stack) },
    fields: Object.fromEntries(fields),
    ...(cause !== undefined && depth < CAUSES_MAX && { cause: describe(cause, depth + 1) }),
  };
}

/** A member that cannot pass as it is passes as data. A method is left out, and so is a live object such as a socket. */
function fieldOf(error: object, name: string): [string, unknown][] {
  try {
    const value: unknown = Reflect.get(error, name);
    return [[name, crossesWhole(value) ? value : plainValue(value)]];
  } catch {
    return [];
  }
}
