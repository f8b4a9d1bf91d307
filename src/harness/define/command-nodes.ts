/** Reads `command` and `processes` of a definition. The nodes then start as they do on a hosting platform. */

import { field } from '../../checker/report.ts';
import type { NodeAddress } from '../interfaces/node-address.ts';
import type { MakeNodeProgram } from '../interfaces/nodes.ts';
import { type BackgroundProcess, processOf } from '../interfaces/processes.ts';
import type { UsedService } from '../interfaces/used-service.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { backgroundFaults, servingProcessFaults } from '../nemesis/process-faults.ts';
import { checkArgument, isRecord, RULES, type Rule, whole } from '../support/arguments.ts';
import { reportingChildren } from '../support/background-children.ts';
import { forbidBeside, invalid, isWords } from './node-members.ts';
import { type NodeSource, nodesRunning, startOf, variablesOf } from './node-source.ts';
import { checkMilliseconds, refuseUnknownMembers } from './required-members.ts';
import type { GivenSystem, ProcessDefinition, Variables } from './system-definition.ts';

const DEFAULT_PORTS = { http: 3000 };
const MOST_COPIES = 20;
/** As in a Procfile. */
const SERVING = 'web';

interface Start {
  readonly command: readonly string[];
  readonly environment?: Variables | undefined;
}

interface Process extends Start {
  readonly name: string;
  readonly count: number | undefined;
  readonly schedule: BackgroundProcess['schedule'];
}

const VARIABLES: Rule = [
  'an object of strings',
  (value) => isRecord(value) && Object.values(value).every((one) => typeof one === 'string'),
];

/** Returns undefined if it is no command. */
function wordsOf(command: unknown): readonly string[] | undefined {
  const isLine = typeof command === 'string' && command.trim() !== '';
  const words = isLine ? ['sh', '-c', command] : command;
  if (!isWords(words)) return undefined;
  const [program = '', option, line] = words;
  const isShell = /(^|\/)(ba|da)?sh$/.test(program) && option === '-c' && line !== undefined;
  return isShell ? words.with(2, reportingChildren(line)) : words;
}

export function commandSource(given: GivenSystem): NodeSource {
  const { environment = {}, ports = DEFAULT_PORTS } = given;
  const name = `${given.name ?? 'app'}`;
  const command = wordsOf(given.command);
  if (command === undefined || Object(environment) !== environment) {
    throw invalid(
      `\`command\` of the system ${name} must be a line of shell or a list of strings, and its \`environment\` an object or a function`,
      "Write, for example, command: 'node server.js', environment: { MODE: 'fast' }.",
    );
  }
  forbidBeside(name, given, 'command', ['program', 'module', 'compose', 'image']);
  const nodes = nodesRunning(
    name,
    given,
    programOf(given, () => ({ command })),
  );
  return { name, ports, nodes, options: ['command', 'environment'] };
}

export function processesSource(given: GivenSystem): NodeSource {
  const { processes, environment = {}, ports = DEFAULT_PORTS } = given;
  const name = `${given.name ?? 'app'}`;
  forbidBeside(name, given, 'processes', ['command', 'program', 'module', 'compose']);
  if (
    !isRecord(processes) ||
    Object.keys(processes).length === 0 ||
    Object(environment) !== environment
  ) {
    throw invalid(
      `\`processes\` of the system ${name} must be an object of commands by their names, and its \`environment\` an object or a function`,
      "Write, for example, processes: { web: 'node server.js', worker: 'node worker.js' }.",
    );
  }
  const all = Object.entries(processes).map(([key, one]) => processFrom(name, given, key, one));
  const serving = all.find((process) => process.name === SERVING) ?? (all[0] as Process);
  if (serving.schedule !== undefined) {
    throw invalid(
      `the process ${serving.name} of the system ${name} serves the requests, so it cannot have \`everyMs\` or \`once\``,
      `Put the process that serves first, or name it ${SERVING}.`,
    );
  }
  const others = all.filter((process) => process !== serving);
  const background = others.map(({ name: own, count = 1, schedule }) => ({
    name: own,
    count,
    schedule,
  }));
  const program = programOf(given, (node, servingCount) => {
    const own = processOf({ background }, servingCount, node)?.name;
    return others.find((process) => process.name === own) ?? serving;
  });
  return {
    name,
    ports,
    nodes: { ...nodesRunning(name, given, program), count: serving.count },
    options: ['processes', 'environment'],
    background: background.length > 0 ? background : undefined,
    faults: [...servingProcessFaults(serving.name), ...background.flatMap(backgroundFaults)],
  };
}

function processFrom(
  system: string,
  { uses = {} }: GivenSystem,
  name: string,
  entry: string | readonly string[] | ProcessDefinition,
): Process {
  if (!/^[a-z]\w*(-\w+)*$/i.test(name) || isBuiltInName(name) || Object.hasOwn(uses, name)) {
    throw invalid(
      `\`processes\` of the system ${system} cannot have the name ${JSON.stringify(name)}`,
      'Choose a word that is not the name of a service, of a fault or of a family of faults.',
    );
  }
  const subject = `the process ${name} of the system ${system}`;
  const definition = (isRecord(entry) ? entry : { command: entry }) as ProcessDefinition;
  const { count, everyMs, once = false, environment } = definition;
  refuseUnknownMembers(subject, definition, {
    command: true,
    count: true,
    everyMs: true,
    once: true,
    environment: true,
  });
  const command = wordsOf(definition.command);
  if (command === undefined) {
    throw invalid(
      `${subject} needs a command, which is a line of shell or a list of strings`,
      `Write, for example, ${name}: 'node ${name}.js'.`,
    );
  }
  checkArgument(`count of ${subject}`, count ?? 1, whole(1, MOST_COPIES));
  checkArgument(`once of ${subject}`, once, RULES.flag);
  checkArgument(`environment of ${subject}`, environment ?? {}, VARIABLES);
  checkMilliseconds(subject, 'everyMs', everyMs, 100);
  if (once && everyMs !== undefined)
    throw invalid(`${subject} has both \`once\` and \`everyMs\``, 'Leave one of them out.');
  return { name, command, count, environment, schedule: once ? 'once' : everyMs };
}

function programOf(
  given: GivenSystem,
  startOfNode: (node: number, serving: number) => Start,
): MakeNodeProgram {
  return (self, all, { nodes: serving }) => {
    const { command, environment } = startOfNode(self.node, serving);
    const ofSystem = variablesOf(given, startOf(self, all.slice(0, serving)));
    return {
      command,
      ...(given.image === undefined && { cwd: '.' }),
      environment: { ...usualVariables(given, self), ...ofSystem, ...environment },
    };
  };
}

function usualVariables({ uses = {} }: GivenSystem, self: NodeAddress): Variables {
  const usual: Record<string, string> = {
    HOST: self.host,
    PORT: `${Object.values(self.ports)[0]}`,
  };
  for (const [key, { variable, readVariable }] of Object.entries(
    uses as Record<string, UsedService>,
  )) {
    if (variable === undefined || variable in usual) continue;
    usual[variable] = `${field(self.uses?.[key], 'url')}`;
    if (readVariable !== undefined) usual[readVariable] = `${field(self.uses?.[key], 'readUrl')}`;
  }
  return usual;
}
