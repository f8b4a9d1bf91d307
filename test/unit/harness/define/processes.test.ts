/** The definitions of an application's processes. test/simulation/programs/processes.test.ts runs them. */
import { expect, test } from 'vitest';
import { defineSystem } from '../../../../src/api/harness.ts';
import { postgres, service } from '../../../../src/api/services.ts';
import { workersIn } from '../../../../src/harness/define/compose-workers.ts';
import { reportingChildren } from '../../../../src/harness/support/background-children.ts';

test('`web` serves wherever it stands, and each node gets the command and variables of its process', () => {
  const { nodes } = defineSystem({
    processes: {
      worker: { command: ['work'], count: 2, environment: { MODE: 'slow' } },
      web: { command: ['serve'], count: 1 },
    },
    environment: { MODE: 'fast' },
  });
  const all = [1, 2, 3].map((node) => ({ node, host: 'h', ports: { http: 80 }, dial: {} }));
  const programs = all.map((self) => nodes.program(self, all, { nodes: nodes.count }));
  expect(programs.map(({ command, environment }) => `${command} ${environment.MODE}`)).toEqual([
    'serve fast',
    'work slow',
    'work slow',
  ]);
});

test.each([
  [{ processes: {} }, 'must be an object of commands'],
  [{ processes: { web: 'a' }, command: 'b' }, '`command`'],
  [{ processes: { web: 'a', kill: 'b' } }, 'cannot have the name "kill"'],
  [{ processes: { web: 'a', db: 'b' }, uses: { db: postgres() } }, 'cannot have the name "db"'],
  [{ processes: { web: { command: 'a', once: true } } }, 'serves the requests'],
  [{ processes: { web: 'a', job: { count: 2 } } }, 'needs a command'],
  [{ processes: { web: 'a', job: { command: 'b', count: 0 } } }, 'count of the process job'],
  [{ processes: { web: 'a', job: { command: 'b', every: 5 } } }, 'unknown property `every`'],
  [{ processes: { web: 'a', job: { command: 'b', once: true, everyMs: 500 } } }, 'has both'],
])('%j is refused', (definition, text) => {
  expect(() => defineSystem(definition)).toThrow(text);
});

test.each([
  [{ errors: { kill: () => ({}) } }, 'errors must be an object of functions'],
  [{ servers: 10 }, 'servers must be a whole number from 1 to 9'],
  [{ servers: 3, image: 'etcd' }, '`servers` cannot be combined with `image`'],
  [{ faults: ['partition'] }, 'faults of this service'],
])('the service %j is refused', (options, text) => {
  expect(() => service({ program: () => ({ command: ['a'] }), ...options })).toThrow(text);
});

test.each([
  'a && b 2>&1 &>log <&0',
  `curl 'x?a&b' "y?a&b" z\\&c`,
  'echo $((1 & 2)) # a & b',
  'a & child=$!; b',
])('the line %s has no background command to watch', (line) => {
  expect(reportingChildren(line)).toBe(line);
});

test.each([['a & exec b'], [['/bin/bash', '-c', 'a & exec b']]])(
  'the background command of %j is watched',
  (command) => {
    const self = { node: 1, host: 'h', ports: { http: 80 }, dial: {} };
    const program = defineSystem({ command }).nodes.program(self, [self], { nodes: 1 });
    expect(program.command[2]).toMatch(/^a +\|\| .* & exec b$/);
  },
);

const web = { build: { context: '.' }, ports: [{ target: 80 }] };
const job = { build: { context: '.' }, environment: { URL: 'redis://queue:6379' } };

test.each([
  [{ ...job, restart: 'always' }, web, [{ name: 'job', count: 1, schedule: undefined }]],
  [{ ...job, deploy: { replicas: 2 } }, web, [{ name: 'job', count: 2, schedule: 'once' }]],
  [{ ...job, build: { context: 'other' } }, web, []],
  [{ ...job, expose: ['9000'] }, web, []],
  [{ ...job, environment: {} }, web, []],
  [job, { ...web, depends_on: { job: {} } }, []],
])('the Compose service %j beside %j gives the workers %j', (own, node, workers) => {
  const file = { services: { web: node, job: own, queue: { image: 'redis' } } };
  expect(workersIn(file, ['web'], ['job'])).toEqual(workers);
});
