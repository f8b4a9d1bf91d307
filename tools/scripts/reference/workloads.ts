/** The reference of the built-in workloads and of their checkers. */

import { requiredKinds } from '../../../src/harness/interfaces/workload-goals.ts';
import { checkersIn } from '../../../src/harness/judge/judge.ts';
import { describeRequests } from '../../../src/systems/maelstrom/protocol/requests.ts';
import { definitions } from '../../../src/systems/maelstrom/workloads/index.ts';
import { workloads } from '../../../workloads/index.ts';
import { mixed } from '../../../workloads/mixed/workload.ts';
import { code, page, table } from './markdown.ts';

const list = (names: readonly string[]): string => [...new Set(names)].map(code).join(', ');

export function workloadsPage(): string {
  const head = ['Workload', 'Description', 'Required operations'];
  return page('Workloads', [
    'This page lists the built-in workloads and their checkers. Each required operation of a workload must succeed at least once, or the verdict is `NOT EXERCISED`.',
    '## ZooKeeper',
    'Choose a workload with `npx umpire run --workload NAME`.',
    table(
      [...head, 'Workload checkers'],
      [...workloads.values(), mixed].map((workload) => [
        code(workload.name),
        workload.title,
        list(requiredKinds(workload)),
        list(workload.checkers.map((checker) => checker.name)),
      ]),
    ),
    '### Checkers',
    'Each checker verifies one property. The last column shows what a run must provide for the checker to apply.',
    table(
      ['checker', 'property', 'needs'],
      checkersIn(workloads.values()).map(({ name, promise, needs = [] }) => [
        code(name),
        promise,
        needs.map(({ description }) => description).join(', '),
      ]),
    ),
    '## Maelstrom',
    'These are the workloads of `npx umpire maelstrom` and `simulateNode`.',
    table(
      head,
      [...definitions.values()].map(({ name, title, owed }) => [code(name), title, list(owed)]),
    ),
    'The sections below show each request and its reply. The type of a reply is the type of the request followed by `_ok`, such as `echo_ok`.',
    ...[...definitions.values()].map(({ name }) =>
      [`### ${name}`, '', '```text', ...describeRequests(name), '```'].join('\n'),
    ),
  ]);
}
