/**
 * Describes a system under test by what its owner knows: how a node runs, which role it has, and how a client library
 * connects to it.
 */

import { type FaultKind, hasCondition } from '../interfaces/fault-kind.ts';
import type { NodeClock } from '../interfaces/nodes.ts';
import type { System } from '../interfaces/system.ts';
import { singleLeader } from '../judge/single-leader.ts';
import { checkArgument, RULES } from '../support/arguments.ts';
import { HarnessError } from '../support/harness-error.ts';
import { allowedAddressesOf } from './allowed-addresses.ts';
import type { FaultsOf, ModuleClient, Observed } from './checked-names.ts';
import type { ClientCommand, CommandClient } from './command-client.ts';
import { commandSource, processesSource } from './command-nodes.ts';
import { definedClient } from './defined-client.ts';
import { definedRoles } from './defined-roles.ts';
import type { HttpClient } from './http-client.ts';
import { checkClient, kindsOf } from './node-members.ts';
import {
  composeSource,
  moduleSource,
  type NodeSource,
  nodeOf,
  programSource,
} from './node-source.ts';
import type { DefinedSystem } from './opaque.ts';
import {
  checkChoice,
  checkMilliseconds,
  refuseUnknownMembers,
  requireMembers,
} from './required-members.ts';
import type {
  CommandDefinition,
  ComposeDefinition,
  GivenSystem,
  ModuleDefinition,
  ProcessesDefinition,
  SystemDefinition,
} from './system-definition.ts';
import { faultsOfUsed } from './uses.ts';

type WithNodes<Client, Port extends string, Uses, Without extends string> =
  | Omit<SystemDefinition<Client, Port, Uses>, Without>
  | (Omit<SystemDefinition<Client, Port, Uses>, Without | 'name' | 'ports' | 'program'> &
      (ComposeDefinition<Port> | CommandDefinition<Port, Uses> | ProcessesDefinition<Port, Uses>));

type OfPrograms = 'name' | 'ports' | 'program' | 'image' | 'open' | 'close' | 'role';
type OfModules = keyof ModuleDefinition | Exclude<keyof SystemDefinition<unknown>, OfPrograms>;
type OfAny = Exclude<keyof GivenSystem, 'module'>;

const members = {
  name: true,
  ports: true,
  program: true,
  bootstrap: true,
  kind: true,
  image: true,
  faults: true,
  uses: true,
  allowedAddresses: true,
  singleLeader: true,
  mayCrash: true,
  role: true,
  failoverMs: true,
  isReady: true,
  open: true,
  close: true,
  isRefusal: true,
  clock: true,
  disk: true,
  simulatedModules: true,
  linkProbe: true,
} as const satisfies Record<keyof SystemDefinition<unknown>, true>;

/**
 * Describes a system under test: how a node runs, and how a client connects to it.
 *
 * @example
 * ```ts
 * import { defineSystem } from 'umpire/harness';
 * export const system = defineSystem({
 *   name: 'my-store',
 *   ports: { client: 7000 },
 *   program: (self) => ({ command: ['my-store', '--listen', `${self.host}:${self.ports.client}`] }),
 *   open: (node) => new URL(`http://${node.host}:${node.ports.client}`),
 * });
 * ```
 */
export function defineSystem<
  Client,
  const Port extends string,
  Uses = object,
  Member extends keyof SystemDefinition<Client> = keyof SystemDefinition<Client>,
  Own extends string = string,
>(
  definition: SystemDefinition<Client, Port, Uses> & Observed<Member, Own>,
): DefinedSystem<Client, FaultsOf<Uses, Member, Own>>;
/** Describes an HTTP service. It needs no `open`, because Umpire provides the HTTP client. */
export function defineSystem<
  const Port extends string = 'http',
  Uses = object,
  Member extends OfAny = OfAny,
  Own extends string = string,
>(
  definition: WithNodes<HttpClient, Port, Uses, 'open' | 'close'> & {
    readonly open?: never;
    readonly client?: never;
  } & Observed<Member, Own>,
): DefinedSystem<HttpClient, FaultsOf<Uses, Member, Own>>;
/** Describes a system whose nodes each load a module. The exported functions of the module are the operations. */
export function defineSystem<
  const Port extends string = never,
  Uses = object,
  Exports = unknown,
  Member extends OfModules = OfModules,
  Own extends string = string,
>(
  definition: ModuleDefinition<Port, Uses, Exports> &
    Omit<SystemDefinition<CommandClient, Port, Uses>, OfPrograms> &
    Observed<Member, Own>,
): DefinedSystem<
  unknown extends Exports ? CommandClient : ModuleClient<Exports>,
  FaultsOf<Uses, Member, Own>
>;
/** Describes a system from a Compose file, or a system whose `client` is a program in any language. */
export function defineSystem<
  Client = CommandClient,
  const Port extends string = 'client',
  Uses = object,
  Member extends OfAny = OfAny,
  Own extends string = string,
>(
  definition: (
    | WithNodes<Client, Port, Uses, never>
    | (WithNodes<Client, Port, Uses, 'open' | 'close'> & { readonly client: ClientCommand })
  ) &
    Observed<Member, Own>,
): DefinedSystem<Client, FaultsOf<Uses, Member, Own>>;
export function defineSystem(given: object): DefinedSystem<unknown> {
  return systemOf(given);
}

function sourceOf(given: GivenSystem): NodeSource {
  if (given.processes !== undefined) return processesSource(given);
  if (given.command !== undefined) return commandSource(given);
  if (given.module !== undefined) return moduleSource(given);
  return given.compose === undefined ? programSource(given) : composeSource(given);
}

function systemOf(given: GivenSystem): System {
  const source = sourceOf(given);
  const { name, ports, background } = source;
  const { linkProbe, role } = given;
  check(given, source);
  const uses = given.uses as System['uses'];
  const hasSingleLeader = given.singleLeader ?? (uses !== undefined && role !== undefined);
  const ownFaults = checkedFaults(name, given.faults ?? []);
  const aimed = ownFaults.find((kind) => hasCondition(kind, 'roles'));
  if (aimed !== undefined)
    requireMembers(`the system ${name}, whose fault ${aimed.name} targets a role,`, given, [
      'role',
    ]);
  const faults = [...ownFaults, ...faultsOfUsed(name, uses ?? {}), ...(source.faults ?? [])];
  return {
    name,
    ports,
    faults: checkedFaults(name, faults),
    ...(uses && { uses }),
    ...(background && { background }),
    ...kindsOf(name, given),
    nodes: {
      ...source.nodes,
      clock: clockOf(given),
      crashes: given.mayCrash === true ? 'allowed' : 'reported',
      allowedAddresses: allowedAddressesOf(name, given.allowedAddresses ?? []),
      ...(given.disk && { disk: given.disk }),
    },
    client: definedClient(source, given),
    roles: definedRoles(given),
    ...(linkProbe && {
      linkProbe: { port: linkProbe.port, bytes: new TextEncoder().encode(linkProbe.text) },
    }),
    observers: hasSingleLeader ? [{ kind: 'leaders', causes: [singleLeader] }] : [],
  };
}

/** Checks the options that every system may have. */
function check(given: GivenSystem, source: NodeSource): void {
  const subject = `the system ${source.name}`;
  const { client, close } = given;
  const hasPort = source.nodes.kind === 'compose' || Object.keys(source.ports).length > 0;
  const hasClient = source.isModule || client !== undefined || (hasPort && close === undefined);
  if (!hasClient) requireMembers(subject, given, ['open']);
  if (client !== undefined) checkClient(source.name, given);
  refuseUnknownMembers<object>(subject, given, {
    ...members,
    ...Object.fromEntries(source.options.map((option) => [option, true])),
    ...(client && { client: true }),
  });
  checkMilliseconds(subject, 'failoverMs', given.failoverMs, 1, 'never');
  checkArgument(`simulatedModules of ${subject}`, given.simulatedModules ?? {}, RULES.modules);
  checkChoice(subject, 'disk', given.disk ?? 'ordered', ['ordered', 'strict']);
  checkArgument(`mayCrash of ${subject}`, given.mayCrash ?? false, RULES.flag);
  if (given.singleLeader === true)
    requireMembers(`${subject}, which has singleLeader,`, given, ['role']);
}

function clockOf(given: GivenSystem): NodeClock {
  const read = given.clock?.bind(given);
  if (read === undefined)
    return { kind: 'unreadable', why: 'the system has no `clock` to verify it by' };
  return { kind: 'asked', read: (address) => read(nodeOf(address)) };
}

function checkedFaults(system: string, faults: readonly FaultKind[]): readonly FaultKind[] {
  const subject = `\`faults\` of the system ${system}`;
  if (!Array.isArray(faults) || faults.some((fault) => typeof fault?.effect !== 'function')) {
    throw new HarnessError(
      'definition-invalid',
      `${subject} must be a list of results of defineFault`,
      'To choose among the built-in faults, use --nemesis.',
    );
  }
  const twice = faults.find(
    ({ name }, index) => faults.findIndex((other) => other.name === name) < index,
  );
  if (twice === undefined) return faults;
  throw new HarnessError(
    'definition-invalid',
    `${subject} has two faults called ${twice.name}`,
    'Rename one.',
  );
}
