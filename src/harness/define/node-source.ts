/** Reads how the nodes of a definition run: from `program`, `module` or `compose`. `command-nodes.ts` has the other two ways. */

import { parse } from 'node:path';
import { field } from '../../checker/report.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { MODULE_START } from '../interfaces/module-calls.ts';
import type { NodeAddress } from '../interfaces/node-address.ts';
import type { NodeProgram } from '../interfaces/node-program.ts';
import type {
  ComposeNodes,
  ImageNodes,
  MakeNodeProgram,
  ModuleNodes,
  ProgramNodes,
} from '../interfaces/nodes.ts';
import type { BackgroundProcess } from '../interfaces/processes.ts';
import { checkArgument, RULES } from '../support/arguments.ts';
import { namedVariables } from '../support/node-variables.ts';
import { noteSecrets } from '../support/secrets.ts';
import { moduleClient } from './module-client.ts';
import { checkImageMembers, forbidBeside, imageOf, invalid, isWords } from './node-members.ts';
import { refuseUnknownMembers, requireMembers } from './required-members.ts';
import type { GivenSystem, ModuleStart, Node } from './system-definition.ts';
import { withAccess } from './uses.ts';

type WithoutClock<Nodes> = Nodes extends unknown ? Omit<Nodes, 'clock'> : never;

export interface NodeSource {
  readonly name: string;
  readonly ports: Readonly<Record<string, number>>;
  readonly nodes: WithoutClock<ProgramNodes | ImageNodes | ModuleNodes | ComposeNodes>;
  /** The options of the definition that only this way to run nodes has. */
  readonly options: readonly (keyof GivenSystem)[];
  /** A module is its own client. */
  readonly isModule?: true;
  readonly background?: readonly BackgroundProcess[] | undefined;
  readonly faults?: readonly FaultKind[];
}

const programMembers = {
  command: true,
  environment: true,
  cwd: true,
  files: true,
  refusesRoot: true,
  user: true,
  image: true,
  dataPath: true,
} as const;

const START_MEMBERS = ['id', 'host', 'ports', 'dial', 'nodes'];

/** A node as the functions of a definition get it. */
export function nodeOf({ node: id, host, ports, dial, call }: NodeAddress): Node {
  return { id, host, ports, dial, ...(call && moduleClient(call)) };
}

/** The argument of `environment`, and of a module's `start`. */
export function startOf(self: NodeAddress, all: readonly NodeAddress[]): ModuleStart {
  return { ...nodeOf(self), nodes: all.map(nodeOf), ...self.uses };
}

export function variablesOf(
  { environment = {} }: GivenSystem,
  node: ModuleStart,
): NodeProgram['environment'] {
  const variables: unknown = typeof environment === 'function' ? environment(node) : environment;
  if (typeof variables !== 'object' || variables instanceof Promise)
    throw new TypeError('`environment` must give an object of texts, such as { URL: db.url }');
  return variables as NodeProgram['environment'];
}

/** The values of the variables may be secrets, which reports must not show. */
function notingSecrets(make: MakeNodeProgram): MakeNodeProgram {
  return (...request) => {
    const program = make(...request);
    noteSecrets({ ...namedVariables(), ...program.environment }, 'test');
    return program;
  };
}

/** Nodes that run these programs, on this host or in the `image` of the definition. */
export function nodesRunning(
  name: string,
  given: GivenSystem,
  make: MakeNodeProgram,
): WithoutClock<ProgramNodes | ImageNodes> {
  const image = imageOf(name, given.image);
  const program = notingSecrets(make);
  if (image !== undefined) return { kind: 'image', image, program };
  return { kind: 'program', program, simulatedModules: given.simulatedModules };
}

export function programSource(given: GivenSystem): NodeSource {
  const subject = given.name === undefined ? 'the system' : `the system ${given.name}`;
  const needsOpen =
    given.client === undefined &&
    (Object.keys(given.ports ?? {}).length === 0 || given.close !== undefined);
  requireMembers(subject, given, [
    'name',
    'ports',
    'program',
    ...(needsOpen ? (['open'] as const) : []),
  ]);
  checkArgument(`program of ${subject}`, given.program, RULES.condition);
  const { name, ports, program, image } = given as Required<GivenSystem>;
  const nodes = nodesRunning(
    name,
    given,
    (self, all, _, start = { count: 1, variant: undefined }) => {
      const made = program.call(given, nodeOf(self), all.map(nodeOf), withAccess(start, self));
      refuseUnknownMembers(`the program of ${name}`, made, programMembers);
      checkImageMembers(name, image, made);
      return made;
    },
  );
  return { name, ports, nodes, options: [] };
}

export function composeSource(given: GivenSystem): NodeSource {
  const { name = 'compose', ports = {}, compose: file, nodes: services } = given;
  requireMembers(`the system ${name}`, given, ['nodes']);
  // Only a service that the nodes find by its host name needs no change to the Compose file.
  const needsAddress = Object.values(given.uses ?? {}).some((one) => !field(one, 'hostName'));
  forbidBeside(name, given, 'compose', [
    'program',
    'image',
    ...(needsAddress ? (['uses'] as const) : []),
  ]);
  if (typeof file !== 'string' || !isWords(services) || new Set(services).size < services.length)
    throw invalid(
      `the system ${name} needs a path in \`compose\`, and names of different services in \`nodes\``,
      "Write, for example, compose: 'compose.yaml', nodes: ['n1', 'n2', 'n3'].",
    );
  const nodes = { kind: 'compose', file, services, count: services.length } as const;
  return { name, ports, nodes, options: ['compose', 'nodes'] };
}

/** The world adds the command that loads the module. */
export function moduleSource(given: GivenSystem): NodeSource {
  const { module, environment = {}, ports = {}, simulatedModules } = given;
  if (typeof module !== 'string' || module === '' || Object(environment) !== environment) {
    throw invalid(
      '`module` of a system must be a path, and its `environment` an object or a function',
      "Write, for example, module: './app.mjs', environment: { MODE: 'fast' }.",
    );
  }
  const name = `${given.name ?? parse(module).name}`;
  forbidBeside(name, given, 'module', ['program', 'compose', 'image', 'client', 'open', 'close']);
  const taken = Object.keys(given.uses ?? {}).find((one) => START_MEMBERS.includes(one));
  if (taken !== undefined) {
    throw invalid(
      `\`uses\` of the system ${name} cannot have the name ${taken}`,
      'Choose another word.',
      `The argument of the module's start() already has a property named ${taken}.`,
    );
  }
  const program = notingSecrets((self, all) => {
    const start = startOf(self, all);
    const variables = variablesOf(given, start);
    return { command: [], environment: { ...variables, [MODULE_START]: JSON.stringify(start) } };
  });
  const nodes = { kind: 'module', module, program, simulatedModules } as const;
  return { name, ports, nodes, options: ['module', 'environment'], isModule: true };
}
