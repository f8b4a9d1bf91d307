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
  'test-files': ' (without a test file only on request)',
  phases: ' (without a test file only on request)',
  'on-request': ' (only on request)',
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
    '`--nemesis` takes names of faults or of families. The table shows the most that each world can inject.',
    table(['fault', 'family', 'effect', 'fewest nodes', ...Object.keys(worlds)], rows),
    [
      '* A host may lack a tool or a right that a fault needs. `umpire doctor` examines it.',
      '* The world `running` is a cluster that `--connect` names. It kills and pauses only with `--kill` and `--pause`.',
      '* A system of `defineSystem` has no faults of the family `client`, and no `members`. Its [simulated](simulated-programs.md) disks only lose power.',
      '* In the world `process`, partitions and slow links need a `linkProbe` in the definition of the system.',
      '* On real servers, `slow-links` and all faults of disks run only on request, except for the power losses in the default run of a test file, and in two runs of the full main job: see [Injecting faults](injecting-faults.md).',
      '* `close`, `truncate`, `fragment`, `half-open`, `late-reply` and `sigterm` are default faults only in [the later phases](default-run.md#phases) of a test file. `blackhole` also needs `callLimitMs`.',
      '* The table does not cover the nodes of `umpire maelstrom`, which have worlds of their own.',
    ].join('\n'),
    "## Faults of ZooKeeper's servers",
    'These run only in simulation. [Services](services.md) have faults of their own too.',
    table(
      ['fault', 'effect'],
      (system.faults ?? []).map(({ name, title }) => [code(name), title]),
    ),
    '## Families',
    table(
      ['name', 'selects'],
      [...faultFamilies()].map(([name, kinds]) => [code(name), kinds.map(code).join(', ')]),
    ),
    '## A named fault has to run',
    table(
      ['case', 'result'],
      [
        [
          'A named fault, or a whole named family, cannot be injected',
          'An error before any node starts. It says why, and names a world that can if there is one',
        ],
        [
          'A named fault or family was not verified in any run',
          '`NOT EXERCISED`. Shards are judged when they are merged',
        ],
        ['`--without` takes away all faults of `--nemesis`', 'A usage error'],
        ['No fault affected a test file, without `--nemesis none`', '`NOT EXERCISED`'],
        ['A named family ran only in part', 'The verdict has a note with the missing faults'],
        [
          'A fault of the default set cannot be injected',
          'It is left out, and the report says why. So does a line at the start, for a test file only with `--verbose`',
        ],
      ],
    ),
  ]);
}
