/** Prints a program as code that a user can run. What the search does between the calls stands in comments. */
import { inspect } from 'node:util';
import { CLIENTS } from '../case-cluster/client-network.ts';
import {
  type Call,
  CONTROLLERS,
  chainOf,
  LARGE,
  type Makers,
  optionsOf,
  type Program,
  type Step,
  serversOf,
} from './program.ts';

class Source {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

function literal(value: unknown): string {
  if (value instanceof Source) return value.text;
  if (value === LARGE) return `'x'.repeat(${LARGE.length})`;
  if (value instanceof Uint8Array)
    return value.length === LARGE.length
      ? `Buffer.from(${literal(LARGE)})`
      : `Uint8Array.of(${list([...value])})`;
  if (Array.isArray(value)) return `[${list(value)}]`;
  if (typeof value !== 'object' || value === null) return inspect(value);
  const members = Object.entries(value).map(([name, one]) => `${name}: ${literal(one)}`);
  return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`;
}

const list = (values: readonly unknown[]): string => values.map(literal).join(', ');

const sources: Makers = {
  watch: new Source('console.log'),
  externals: new Source('{ echo: (value) => value }'),
  signal: (controller) => new Source(`${controller}.signal`),
  program: (name, args) => new Source(`zk.${name}(${list(args)})`),
};

export function callText(client: string, call: Call): string {
  const methods = chainOf(call, sources).map(([method, ...args]) => `${method}(${list(args)})`);
  return [client, ...methods].join('.');
}

function stepText(step: Step, clientCount: number): string {
  if ('abort' in step)
    return `${step.abort}.abort();${step.isRenewed ? ` ${step.abort} = new AbortController();` : ''}`;
  if ('sleepMs' in step) return `await setTimeout(${step.sleepMs});`;
  if ('ownTransactionWithinMs' in step)
    return `await setTimeout(${step.ownTransactionWithinMs}); // The wait ends when the servers decide a transaction of their own.`;
  if ('slow' in step) return `// The ${step.slow} is slow for ${step.forMs} ms.`;
  const client = CLIENTS[step.client % clientCount] as string;
  if ('call' in step)
    return `${step.isAwaited ? 'await ' : ''}${callText(client, step.call)}.then(console.log, console.log);`;
  const late = step.lateMs === 0 ? '' : ` Its last bytes arrive after ${step.lateMs} ms.`;
  return `// Client ${client} loses its network for ${step.outageMs} ms, and then reaches only the ${step.to}.${late}`;
}

export function programText({ clients, steps }: Program, hosts: readonly string[]): string[] {
  const connects = clients.map((setup, index) => {
    const args = list([serversOf(hosts, setup), optionsOf(setup.options, sources)]);
    const server = hosts.length > 1 ? ` // It reaches the ${setup.to}.` : '';
    return `const ${CLIENTS[index]} = await ZooKeeper.connect(${args});${server}`;
  });
  const body = [...connects, ...steps.map((step) => stepText(step, clients.length))];
  const controllers = CONTROLLERS.filter((name) => body.some((line) => line.includes(`${name}.`)));
  return [
    ...(steps.some((step) => 'sleepMs' in step || 'ownTransactionWithinMs' in step)
      ? ["import { setTimeout } from 'node:timers/promises';"]
      : []),
    `import { ZooKeeper${body.some((line) => line.includes('zk.')) ? ', zk' : ''} } from 'umpire/client';`,
    '// To run this, put the address of each server in place of its role.',
    ...controllers.map((name) => `let ${name} = new AbortController();`),
    ...body,
    ...clients.map((_, index) => `await ${CLIENTS[index]}.close();`),
  ];
}
