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
  const head = ['workload', 'what it does', 'operations that must succeed once'];
  return page('Workloads', [
    '## ZooKeeper',
    'Choose one with `umpire run --workload NAME`.',
    table(
      [...head, 'its own checkers'],
      [...workloads.values(), mixed].map((workload) => [
        code(workload.name),
        workload.title,
        list(requiredKinds(workload)),
        list(workload.checkers.map((checker) => checker.name)),
      ]),
    ),
    '### Checkers',
    table(
      ['checker', 'property', 'needs'],
      checkersIn(workloads.values()).map(({ name, promise, needs = [] }) => [
        code(name),
        promise,
        needs.map(({ description }) => description).join(', '),
      ]),
    ),
    '## Maelstrom',
    'These are the workloads of `umpire maelstrom` and `simulateNode`.',
    table(
      head,
      [...definitions.values()].map(({ name, title, owed }) => [code(name), title, list(owed)]),
    ),
    'A reply has the type of its request with `_ok`.',
    ...[...definitions.values()].map(({ name }) =>
      [`### ${name}`, '', '```text', ...describeRequests(name), '```'].join('\n'),
    ),
  ]);
}
