/** The reference of faults: what each world can inject on a host that has every tool. */

import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { occasionOf } from '../../../src/harness/generate/phase-table.ts';
import { hasCondition, minNodesOf } from '../../../src/harness/interfaces/fault-kind.ts';
import type { Support } from '../../../src/harness/interfaces/primitives.ts';
import {
  familyOf,
  faultFamilies,
  faultKinds,
  primitivesOf,
} from '../../../src/harness/nemesis/faults.ts';
import { containerSupport } from '../../../src/harness/world/container/container-world.ts';
import { namespaceLinks } from '../../../src/harness/world/namespace/link-tools.ts';
import { processSupport } from '../../../src/harness/world/process/process-world.ts';
import { childSupport } from '../../../src/harness/world/real/child-world.ts';
import { clientSupport } from '../../../src/harness/world/real/real-world.ts';
import { runningSupport } from '../../../src/harness/world/running/running-world.ts';
import { SimulationWorld } from '../../../src/harness/world/simulation/simulation-world.ts';
import { counter } from '../../../workloads/counter/workload.ts';
import { code, page, table } from './markdown.ts';

const { system } = counter;
const plan = generatePlan({
  seed: '1',
  workload: counter,
  world: 'simulation',
  nemesis: [],
  nodes: 3,
  concurrency: 1,
  timeLimitMs: 1000,
});
const worlds: Readonly<Record<string, Support>> = {
  simulation: new SimulationWorld({ plan, system }).primitives,
  process: processSupport(system),
  namespace: { ...childSupport(system), ...namespaceLinks() },
  container: { ...containerSupport({}), ...clientSupport(system) },
  running: runningSupport({}, system),
};

const REMARKS = {
  always: '',
  'test-files': ' (opt-in, except for test files)',
  phases: ' (opt-in, except for test files)',
  'on-request': ' (opt-in)',
  'by-name': ' (opt-in)',
} as const;

export function faultsPage(): string {
  const rows = [...faultKinds.values()].map((kind) => [
    code(kind.name),
    familyOf(kind.name),
    kind.title + REMARKS[occasionOf(kind)],
    `${minNodesOf(kind)}${hasCondition(kind, 'odd-nodes') ? ', odd' : ''}`,
    ...Object.values(worlds).map((support) =>
      primitivesOf(kind).every((name) => typeof support[name] === 'object') ? 'yes' : 'no',
    ),
  ]);
  return page('Faults by world', [
    [
      'This page lists the built-in faults, and the [worlds](../start/concepts.md#worlds) that can inject them.',
      'To choose faults, pass their names or [families](#families) to `--nemesis`, as in `npx umpire test --nemesis kill,partition`.',
      'An opt-in fault runs only if you name it.',
    ].join('\n'),
    table(['Fault', 'Family', 'Effect', 'Minimum nodes', ...Object.keys(worlds)], rows),
    [
      '* The table assumes a host with every tool and permission. Run `npx umpire doctor` to see what your host supports.',
      '* The `running` world is an existing cluster that you test with `--connect`. Umpire can kill or pause its nodes only if you pass `--kill` or `--pause`.',
      '* Systems from `defineSystem` do not support the `client` family or the `members` fault. In the [simulation](simulated-programs.md), their only disk fault is power loss.',
      '* In the `process` world, partitions and slow links need the `linkProbe` option of `defineSystem`.',
      '* On real servers, `slow-links` and all disk faults are opt-in. The exceptions are the power losses in the default run of a test file, and two runs of the full main job. See [Injecting faults](injecting-faults.md).',
      '* `close`, `truncate`, `fragment`, `half-open`, `late-reply` and `sigterm` run by default only in [the later phases](default-run.md#phases) of the default run of a test file. `blackhole` also needs `callLimitMs`.',
      '* The table does not cover `npx umpire maelstrom`, which has its own worlds.',
    ].join('\n'),
    '## ZooKeeper server faults',
    'These faults apply to the built-in ZooKeeper-compatible server, and only in simulation. For PostgreSQL and Redis faults, see [Services](services.md).',
    table(
      ['Fault', 'Effect'],
      (system.faults ?? []).map(({ name, title }) => [code(name), title]),
    ),
    '## Families',
    'A family name in `--nemesis` or `--without` stands for all faults in that family.',
    table(
      ['Family', 'Faults'],
      [...faultFamilies()].map(([name, kinds]) => [code(name), kinds.map(code).join(', ')]),
    ),
    '## When a fault cannot run',
    'A test must not pass just because its faults never happened, so Umpire verifies each fault and reports the ones that are missing.',
    table(
      ['Situation', 'Result'],
      [
        [
          'A fault or a whole family that you named cannot be injected',
          'An error before any node starts, with the reason and any world that supports the fault',
        ],
        [
          'A fault or family that you named was not verified in any run',
          '`NOT EXERCISED`. For shards, this is decided when you merge them',
        ],
        ['`--without` removes every fault in `--nemesis`', 'A usage error'],
        [
          'No fault affected the system of a test file, and you did not pass `--nemesis none`',
          '`NOT EXERCISED`',
        ],
        [
          'Only some faults of a family that you named ran',
          'A note in the verdict lists the missing faults',
        ],
        [
          'A default fault cannot be injected',
          'The fault is skipped. The reason is in the report, and is printed at startup (for a test file, only with `--verbose`)',
        ],
      ],
    ),
  ]);
}
