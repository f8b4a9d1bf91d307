/** Turns a definition with `command` into one with `program`. The nodes then start as they do on a hosting platform. */

import { field } from '../../checker/report.ts';
import type { NodeAddress } from '../interfaces/node-address.ts';
import type { NodeProgram } from '../interfaces/node-program.ts';
import type { UsedService } from '../interfaces/used-service.ts';
import { HarnessError } from '../support/harness-error.ts';
import { forbidBeside, isWords, variablesOf } from './node-members.ts';

const DEFAULT_PORTS = { http: 3000 };

export function withoutCommand(given: object): object {
  const { command, environment = {}, ...others } = given as Readonly<Record<string, unknown>>;
  const name = `${others.name ?? 'app'}`;
  const isLine = typeof command === 'string' && command.trim() !== '';
  if (!(isLine || isWords(command)) || Object(environment) !== environment) {
    throw new HarnessError(
      'definition-invalid',
      `\`command\` of the system ${name} must be a line of shell or a list of strings, and its \`environment\` an object or a function`,
      "Write, for example, command: 'node server.js', environment: { MODE: 'fast' }.",
    );
  }
  forbidBeside(name, given, 'command', ['program', 'module', 'compose', 'image']);
  const uses = Object.entries((others.uses ?? {}) as Readonly<Record<string, UsedService>>);

  function program(
    self: Pick<NodeAddress, 'host' | 'ports'>,
    nodes: object,
    used: object,
  ): NodeProgram {
    const usual: Record<string, string> = {
      HOST: self.host,
      PORT: `${Object.values(self.ports)[0]}`,
    };
    for (const [key, { variable, readVariable }] of uses) {
      if (variable === undefined || variable in usual) continue;
      usual[variable] = `${field(field(used, key), 'url')}`;
      if (readVariable !== undefined) usual[readVariable] = `${field(field(used, key), 'readUrl')}`;
    }
    const access = Object.fromEntries(uses.map(([key]) => [key, field(used, key)]));
    return {
      command: isLine ? ['sh', '-c', command] : (command as readonly string[]),
      cwd: '.',
      environment: { ...usual, ...variablesOf(environment, { ...self, nodes, ...access }) },
    };
  }
  return { ports: DEFAULT_PORTS, ...others, name, program };
}
