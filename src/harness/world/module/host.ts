/** The node's end of the calls to a module. It runs in the process of the node, which may be a simulated one. */
import { messageOf } from '../../../base/thrown.ts';
import { jsonText, parseJson, plainValue } from '../../../checker/doors/results.ts';
import {
  MODULE_START,
  type ModuleCall,
  type ModuleReply,
  type ThrownError,
} from '../../interfaces/module-calls.ts';

type Exports = Readonly<Record<string, unknown>>;

const CAUSES_MAX = 5;
/** So many different errors of one life go to its log, with their stacks. */
const LOGGED_MAX = 20;

/** Starts the module, and resolves with the function that takes the lines of the harness. */
export async function hostModule(
  namespace: Exports,
  send: (line: string) => void,
): Promise<(line: string) => void> {
  const functions = functionsOf(namespace);
  await functions.get('start')?.(JSON.parse(process.env[MODULE_START] ?? '{}'));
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
      const error = describe(thrown);
      const kind = `${f} ${error.name} ${/^ +at .*/m.exec(error.stack)}`;
      if (logged.size < LOGGED_MAX && !logged.has(kind))
        process.stderr.write(`${f} threw ${error.stack}\n`);
      if (logged.size < LOGGED_MAX) logged.add(kind);
      return { type: 'threw', error };
    }
  }

  send('{}');
  return (line) => {
    const { id, ...call } = parseJson(line) as ModuleCall & { readonly id: number };
    // An error of this host must not end the process, because that would count as a crash of the node.
    const failed = (error: unknown): string => {
      const text = `Umpire could not pass on the result of ${call.f}: ${messageOf(error)}`;
      return jsonText({ type: 'mistake', text, id });
    };
    void answer(call)
      .then((reply) => jsonText({ ...reply, id }))
      .catch(failed)
      .then(send);
  };
}

/** The functions of a CommonJS module may be only in its default export. */
function functionsOf(namespace: Exports): Map<string, (...args: unknown[]) => unknown> {
  const owners = [Object(namespace.default) as Exports, namespace];
  return new Map(
    owners.flatMap((owner) =>
      Object.entries(owner).flatMap(([name, value]) =>
        typeof value === 'function' && name !== 'default' ? [[name, value.bind(owner)]] : [],
      ),
    ),
  );
}

function returned(f: string, value: unknown): ModuleReply {
  try {
    return { type: 'returned', ...(value !== undefined && { value: plainValue(value) }) };
  } catch (error) {
    return { type: 'mistake', text: `${f} returned what cannot be stored: ${messageOf(error)}` };
  }
}

function describe(thrown: unknown, depth = 0): ThrownError {
  const error = Object(thrown) as Partial<Error>;
  const classes: string[] = [];
  for (let one = error; one instanceof Error; one = Object.getPrototypeOf(one))
    classes.push(Object.getPrototypeOf(one).constructor.name);
  const fields = Object.entries(typeof thrown === 'object' ? error : {}).filter(
    ([, value]) => ['string', 'boolean'].includes(typeof value) || Number.isFinite(value),
  );
  const message = messageOf(thrown);
  const { name = 'Error', stack = message, cause } = error;
  return {
    ...{ classes, name: String(name), message, stack: String(stack) },
    fields: Object.fromEntries(fields),
    ...(cause !== undefined && depth < CAUSES_MAX && { cause: describe(cause, depth + 1) }),
  };
}
