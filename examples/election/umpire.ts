// Here the nodes send their own messages, and the same model judges their logs: npx umpire test umpire.ts
import { conformsTo, defineSystem, defineWorkload, type Node as Place } from 'umpire/harness';
import { post, program } from './driver.ts';
import { election, type Message, type Node } from './model.ts';

type Line =
  | { readonly event: 'campaign'; readonly n: Node; readonly term: number }
  | { readonly event: 'vote' | 'count'; readonly n: Node; readonly m: Message }
  | { readonly event: 'restart'; readonly n: Node };

const check = conformsTo(election, {
  scope: { terms: 1000 },
  maxDelayMs: 500,
  optional: ['refuse'],
  step(line: Line) {
    const { n } = line;
    if (line.event === 'restart') return ['restart', { n }];
    if (line.event === 'campaign') return ['campaign', { n, term: line.term }];
    return line.event === 'vote' ? ['vote', { n, m: line.m }] : ['count', { m: line.m }];
  },
});

const addressOf = (node: Place<'http'>): string => `${node.host}:${node.ports.http}`;

export const workloads = ['fixed', 'bug'].map((name) => {
  const system = defineSystem({
    name: 'election',
    ports: { http: 7000 },
    program: (self, all) => ({
      command: [
        ...['node', program, '--name', `n${self.id}`, '--listen', addressOf(self)],
        ...all.filter(({ id }) => id !== self.id).flatMap((peer) => ['--peer', addressOf(peer)]),
        ...(name === 'bug' ? ['--bug'] : []),
      ],
    }),
    open: addressOf,
  });
  return defineWorkload(system, {
    name,
    // The clients are the election timers. Many operations share a term, so that candidates compete.
    draw: (_, id) => ({ f: 'campaign', value: 1 + Math.floor(id / 200) }),
    pauseMs: 50,
    // Node 3 has no client. It votes, and restarts while the loser still asks.
    script: [{ fault: 'kill', target: 3, afterMs: 600, forMs: 100 }],
    operations: { campaign: (address, { value }) => post(address, 'campaign', { term: value }) },
    check,
  });
});

export const options = { world: 'simulation', concurrency: 2, timeLimit: '2s' };
