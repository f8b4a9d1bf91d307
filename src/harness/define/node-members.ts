/** Checks the members of a system's definition that give its nodes a kind, an image, a Compose file, a module or a client program. */

import { parse } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { MODULE_START } from '../interfaces/module-calls.ts';
import type { NodeProgram } from '../interfaces/node-program.ts';
import type { NodeKind } from '../interfaces/nodes.ts';
import type { System } from '../interfaces/system.ts';
import { HarnessError } from '../support/harness-error.ts';
import { noteSecrets } from '../support/secrets.ts';

interface Definition {
  readonly name: string;
  readonly image?: string;
  readonly kind?: System['kindOf'];
}

const invalid = (what: string, advice: string, why?: string): HarnessError =>
  new HarnessError('definition-invalid', what, advice, why);

export function kindsOf(definition: Definition): Pick<System, 'kindOf'> {
  if (definition.kind === undefined) return {};
  return {
    kindOf(id, nodes) {
      try {
        return checkedKind(definition.kind?.(id, nodes) ?? {});
      } catch (error) {
        throw invalid(
          `\`kind\` of the system ${definition.name} fails for node ${id}.`,
          'Write, for example, kind: (id) => ({ clients: id !== 3, faults: id !== 1 }).',
          messageOf(error),
        );
      }
    },
  };
}

function checkedKind(kind: NodeKind): NodeKind {
  const isMember = ([name, value = true]: [string, unknown]): boolean =>
    ['clients', 'faults', 'progress'].includes(name) && typeof value === 'boolean';
  if (kind instanceof Promise) throw new Error('It must not be async.');
  if (typeof kind === 'object' && Object.entries(kind).every(isMember)) return kind;
  throw new Error(`It returned ${JSON.stringify(kind)}.`);
}

export function imageOf({ name, image }: Definition): string | undefined {
  if (image === undefined) return undefined;
  if (typeof image === 'string' && /^\w[\w.:/@-]*$/.test(image)) return image;
  throw invalid(
    `\`image\` of the system ${name} is not the name of an image`,
    "Write, for example, image: 'redis:7'.",
  );
}

export function checkImageMembers({ name, image }: Definition, program: NodeProgram): void {
  if (image !== undefined && program?.cwd !== undefined)
    throw invalid(`the program of ${name} has \`cwd\`, but runs in an image`, 'Leave `cwd` out.');
  if (image === undefined) {
    if (program?.image === undefined) return;
    throw invalid(
      `the program of ${name} has an \`image\`, so the system needs one too`,
      'Add `image` to the system, next to `program`.',
    );
  }
  imageOf({ name, image: program?.image ?? image });
  if (!Array.isArray(program?.command)) {
    throw invalid(
      `the program of ${name} needs a \`command\`; an empty list is that of the image`,
      'Write command: [].',
    );
  }
  if (program.dataPath !== undefined && !/^\/[^:]+$/.test(program.dataPath)) {
    throw invalid(
      `\`dataPath\` of ${name} must be an absolute path without a colon`,
      "Write, for example, dataPath: '/data'.",
    );
  }
}

export const isWords = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.length > 0 && value.every((word) => typeof word === 'string');

export function forbidBeside(
  name: string,
  definition: object,
  member: string,
  others: readonly string[],
): void {
  const other = others.find((one) => Reflect.get(definition, one) !== undefined);
  if (other !== undefined)
    throw invalid(
      `the system ${name} has both \`${member}\` and \`${other}\``,
      'Leave one of them out.',
    );
}

export function composeOf(
  name: string,
  definition: { readonly compose?: unknown; readonly nodes?: unknown },
): { readonly file: string; readonly services: readonly string[] } {
  const { compose: file, nodes } = definition;
  forbidBeside(name, definition, 'compose', ['program', 'image', 'uses']);
  if (typeof file === 'string' && isWords(nodes) && new Set(nodes).size === nodes.length)
    return { file, services: nodes };
  throw invalid(
    `the system ${name} needs a path in \`compose\`, and names of different services in \`nodes\``,
    "Write, for example, compose: 'compose.yaml', nodes: ['n1', 'n2', 'n3'].",
  );
}

export function checkClient(name: string, definition: { readonly client?: object }): void {
  forbidBeside(name, definition, 'client', ['open', 'close']);
  const { command, environment = {}, ...others } = Object(definition.client);
  if (isWords(command) && typeof environment === 'object' && Object.keys(others).length === 0) {
    noteSecrets(environment, 'test');
    return;
  }
  throw invalid(
    `\`client\` of the system ${name} takes \`command\`, a list of strings, and optionally \`environment\``,
    "Write, for example, client: { command: ['python3', 'client.py'] }.",
  );
}

/** Evaluates the `environment` of a module or a command for one node. */
export function variablesOf(environment: unknown, node: object): NodeProgram['environment'] {
  const variables: unknown = typeof environment === 'function' ? environment(node) : environment;
  if (typeof variables !== 'object' || variables instanceof Promise)
    throw new TypeError('`environment` must give an object of texts, such as { URL: db.url }');
  return variables as NodeProgram['environment'];
}

const START_MEMBERS = ['id', 'host', 'ports', 'dial', 'nodes'];

/** Turns a definition with `module` into one with `program` and `open`. The world adds the command. */
export function withoutModule(given: object): {
  readonly module: string;
  readonly definition: object;
} {
  const { module, environment = {}, ...others } = given as Readonly<Record<string, unknown>>;
  if (typeof module !== 'string' || module === '' || Object(environment) !== environment) {
    throw invalid(
      '`module` of a system must be a path, and its `environment` an object or a function',
      "Write, for example, module: './app.mjs', environment: { MODE: 'fast' }.",
    );
  }
  const name = `${others.name ?? parse(module).name}`;
  forbidBeside(name, given, 'module', ['program', 'compose', 'image', 'client', 'open', 'close']);
  const services = Object.keys(others.uses ?? {});
  const taken = services.find((one) => START_MEMBERS.includes(one));
  if (taken !== undefined) {
    throw invalid(
      `\`uses\` of the system ${name} cannot have the name ${taken}`,
      'Choose another word.',
      `The argument of the module's start() already has a property named ${taken}.`,
    );
  }
  const program = (self: object, nodes: object, used: object): NodeProgram => {
    const access = services.map((one) => [one, Reflect.get(used, one)]);
    const start = { ...self, nodes, ...Object.fromEntries(access) };
    const variables = variablesOf(environment, start);
    return { command: [], environment: { ...variables, [MODULE_START]: JSON.stringify(start) } };
  };
  return {
    module,
    definition: { ports: {}, ...others, name, program, open: (node: object) => node },
  };
}
