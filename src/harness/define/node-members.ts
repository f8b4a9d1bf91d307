/** Checks the members of a system's definition that give its nodes a kind, an image or a client program. */

import { messageOf } from '../../base/thrown.ts';
import type { NodeProgram } from '../interfaces/node-program.ts';
import type { NodeKind } from '../interfaces/nodes.ts';
import type { System } from '../interfaces/system.ts';
import { HarnessError } from '../support/harness-error.ts';
import { noteSecrets } from '../support/secrets.ts';
import type { GivenSystem } from './system-definition.ts';

export const invalid = (what: string, advice: string, why?: string): HarnessError =>
  new HarnessError('definition-invalid', what, advice, why);

export function kindsOf(name: string, definition: GivenSystem): Pick<System, 'kindOf'> {
  if (definition.kind === undefined) return {};
  return {
    kindOf(id, nodes) {
      try {
        return checkedKind(definition.kind?.(id, nodes) ?? {});
      } catch (error) {
        throw invalid(
          `\`kind\` of the system ${name} fails for node ${id}.`,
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

export function imageOf(name: string, image: string | undefined): string | undefined {
  if (image === undefined) return undefined;
  if (typeof image === 'string' && /^\w[\w.:/@-]*$/.test(image)) return image;
  throw invalid(
    `\`image\` of the system ${name} is not the name of an image`,
    "Write, for example, image: 'redis:7'.",
  );
}

export function checkImageMembers(
  name: string,
  image: string | undefined,
  program: NodeProgram,
): void {
  if (image !== undefined && program?.cwd !== undefined)
    throw invalid(`the program of ${name} has \`cwd\`, but runs in an image`, 'Leave `cwd` out.');
  if (image === undefined) {
    if (program?.image === undefined) return;
    throw invalid(
      `the program of ${name} has an \`image\`, so the system needs one too`,
      'Add `image` to the system, next to `program`.',
    );
  }
  imageOf(name, program?.image ?? image);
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
