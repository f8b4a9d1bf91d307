/** The client of a node that is a module. It throws the module's errors again, with their classes, messages and stacks. */
import type { CallModule, ModuleCall, Thrown } from '../interfaces/module-calls.ts';
import { placesIn } from '../output/places.ts';
import { NotConnectedError, RECONNECT_MS } from '../world/real/library-client.ts';
import type { CommandClient } from './command-client.ts';
import { Refused } from './refused.ts';

type ErrorClass = new (message: string, options?: ErrorOptions) => Error;

const known: ReadonlyMap<string, ErrorClass> = new Map(
  Object.entries({
    Refused,
    EvalError,
    RangeError,
    ReferenceError,
    SyntaxError,
    TypeError,
    URIError,
    Error,
  }),
);

const origins = new WeakMap<object, string>();

/** The class and the line of an error that a module has thrown, such as `TypeError at app.mjs:12`. Undefined for other errors. */
export const originOf = (error: unknown): string | undefined => origins.get(error as object);

export function moduleClient(call: CallModule): CommandClient {
  return {
    async invoke({ f, key, value }: ModuleCall): Promise<unknown> {
      const reply = await call({ f: f as string, key, value });
      switch (reply.type) {
        case 'returned':
          return reply.value;
        case 'threw':
          throw rebuilt(reply.error);
        case 'mistake':
          throw Object.assign(new TypeError(reply.text), { stack: '' });
        case 'ended':
          throw new Error('the node ended');
        case 'down':
          await new Promise((wake) => setTimeout(wake, RECONNECT_MS));
          throw new NotConnectedError(NOT_SERVING, { cause: NOT_SERVING });
      }
    },
  };
}

const NOT_SERVING = 'the node is down, or its module has not finished its start';

/** Rejects unless the module has started, and its process answers. */
export async function requireStarted(call: CallModule): Promise<void> {
  if ((await call({})).type !== 'returned') throw new Error(NOT_SERVING);
}

/** A class of the module's own lives in another process. So it becomes one with the same name, below the nearest known class. */
function rebuilt(thrown: Thrown): unknown {
  if ('value' in thrown) return thrown.value;
  const { classes, name, message, stack, fields, cause } = thrown;
  const [own = 'Error'] = classes;
  const Base =
    [name, ...classes].map((one) => known.get(one)).find((one) => one && one !== Error) ?? Error;
  const Class: ErrorClass = known.get(own) === Base ? Base : class extends Base {};
  if (Class !== Base) Object.defineProperty(Class, 'name', { value: own });
  const error = new Class(message, cause && { cause: rebuilt(cause) });
  Object.assign(error, fields, { stack }, error.name === name ? {} : { name });
  const [place] = placesIn(stack.split('\n'));
  origins.set(error, place ? `${own} at ${place.file.replace(/.*[\\/]/, '')}:${place.line}` : own);
  return error;
}
