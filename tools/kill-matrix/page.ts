/** The kill matrix as a page: which checkers found which bug, after how many runs. */

import type { MatrixRow } from '../../src/cli/shared/stored/kill-matrix.ts';
import type { ZooEntry } from '../../src/systems/zookeeper/zoo.ts';

interface Measured {
  readonly machine: string;
  /** So many of the first runs are those of the default job. */
  readonly jobRuns: number;
  /** Seconds of processor time that a run took on average; undefined if it was not measured. */
  readonly cpuSeconds?: number | undefined;
  /** The search without a bug. */
  readonly control: MatrixRow | undefined;
}

/** Checkers by what they read. A column for each of the fifty checkers would not fit on any screen. */
const groups: readonly (readonly [title: string, isOf: (checker: string) => boolean])[] = [
  ['model of ZAB', (name) => /conformance$|^tap-|^(complaints|lockstep|paxos)$/.test(name)],
  [
    'logs, disks, trees',
    (name) => /^(durab|purge|log-|applied-|tree-|undamaged-|one-|final-reads)/.test(name),
  ],
  [
    'client contract',
    (name) =>
      /^(zookeeper-|permissions|alone|returned-errors|passing-nodes|granted-timeouts|session-writes|resumed-sessions|ended-sessions|refused-sessions|watch-delivery)/.test(
        name,
      ),
  ],
  [
    'progress',
    (name) =>
      /^(answers|availability|servers-lived|session-expiry|kept-connections|lonely-leaders|joined-learners|idle-servers|timely-service)$|-progress$/.test(
        name,
      ),
  ],
  ['search', (name) => name === 'search'],
  ['workload', () => true],
];

function groupOf(checker: string): string {
  return groups.find(([, isOf]) => isOf(checker))?.[0] ?? '';
}

const GENERATED_HEADING = '## The whole zoo';

/** Returns the text before the generated sections. It stays when the page is written again. */
export function introductionOf(page: string): string {
  const [introduction = ''] = page.split(`\n${GENERATED_HEADING}`);
  return `${introduction.trimEnd() || '# Kill matrix'}\n\n`;
}

const CAMPAIGN_SECONDS = 2 * 30 * 60;

export function matrixPage(
  zoo: readonly ZooEntry[],
  rows: Readonly<Record<string, MatrixRow>>,
  { machine, jobRuns, cpuSeconds, control }: Measured,
): string {
  const measured = zoo.flatMap((entry) => {
    const row = rows[entry.id];
    return row === undefined ? [] : [{ entry, row }];
  });
  const found = measured.filter(({ row }) => row.outcome === 'violation');
  const missed = measured.filter(({ row }) => row.outcome !== 'violation');
  const harmless = missed.filter(({ entry }) => entry.harmlessBecause !== undefined);
  const others = found.filter(({ row }) => row.campaign !== undefined);
  const countable = measured.length - harmless.length;
  const campaignRuns = Math.floor(CAMPAIGN_SECONDS / (cpuSeconds ?? 1));
  const isWithin = cpuSeconds !== undefined && found.every(({ row }) => row.runs <= campaignRuns);
  const time = isWithin ? ' within 30 minutes on two cores' : '';
  const early = found.filter(({ row }) => row.runs <= jobRuns && row.campaign === undefined);
  const dates = measured.map(({ row }) => row.date.slice(0, 10)).sort();
  const unfound = missed.map(({ row }) => row.runs);
  const commits = [...new Set(measured.map(({ row }) => row.commit ?? 'unknown'))];
  const titles = groups.map(([title]) => title);
  return [
    GENERATED_HEADING,
    '',
    'All bugs of `zoo/` are model-planted, some after public bug reports, and the checkers were fitted to them. For each, the default',
    'plans ran in simulation on patched sources until a violation or the end of the budget. `npm run zoo` writes this page from here.',
    '',
    `**${shareText(found.length, countable)} bugs were found${time}.**` +
      (harmless.length === 0 ? '' : ` ${harmless.length} more can do no harm.`),
    '',
    `* ${shareText(early.length, countable)} were found within the ${jobRuns} plans of one default job.`,
    `* ${shareText(found.length - others.length, countable)} were found by such plans at all.`,
    ...others.map(
      ({ entry, row }) =>
        `* \`${entry.id}\` was found by a campaign of its own: \`--workload ${row.workload}${row.campaign}\`.`,
    ),
    ...(cpuSeconds === undefined
      ? []
      : [
          `* A run takes ${cpuSeconds.toFixed(1)} seconds of processor time. So two cores do ${campaignRuns} runs in 30 minutes.`,
        ]),
    `* Date: ${[...new Set([dates[0], dates.at(-1)])].join(' to ')}, commit ${commits.join(', ')}`,
    `* Machine: ${machine}`,
    `* Runs for each bug that was not found: ${[...new Set([Math.min(...unfound), Math.max(...unfound)])].join(' to ')}`,
    '* Seconds are wall time on a machine with other work, so compare runs and not seconds.',
    ...(control === undefined ? [] : [`* Without a bug: ${controlText(control)}`]),
    '',
    '## Found',
    '',
    'A cell names the checkers that reported a violation in the first run that had one.',
    '',
    table(
      ['bug', 'workload', 'runs', 'seconds', ...titles],
      found.map(({ entry, row }) => [
        `[${entry.id}](../../zoo/${entry.id}.json)`,
        row.workload,
        String(row.runs),
        String(row.seconds),
        ...titles.map((title) => row.checkers.filter((name) => groupOf(name) === title).join(', ')),
      ]),
    ),
    '',
    '## Not found',
    '',
    'Where a bug has a run of its own, `npm run zoo -- run ID` finds it.',
    '',
    table(
      ['bug', 'runs', 'what would show it', 'why it was missed', 'should be seen by', 'own run'],
      missed.map(({ entry, row }) => [
        `[${entry.id}](../../zoo/${entry.id}.json)${row.outcome === 'missed' ? '' : row.outcome === 'not-exercised' ? ' (an unreached goal only)' : ' (harness errors only)'}`,
        String(row.runs),
        entry.trigger,
        whyMissed(entry),
        entry.seenBy.join(', '),
        entry.run === undefined ? '' : 'yes',
      ]),
    ),
    '',
    '## Checkers',
    '',
    'How many bugs each checker saw, and how many no other checker saw in the same run.',
    '',
    table(['checkers', 'bugs', 'alone'], joinTies(checkerRows(found.map(({ row }) => row)))),
    '',
  ].join('\n');
}

function shareText(part: number, all: number): string {
  return `${part} of ${all}${all === 0 ? '' : ` (${Math.floor((100 * part) / all)} %)`}`;
}

function whyMissed({ harmlessBecause, rareBecause }: ZooEntry): string {
  if (harmlessBecause !== undefined) return `It does no harm: ${harmlessBecause}`;
  return rareBecause ?? 'So few runs seldom reach that moment.';
}

function controlText({ outcome, runs, sentence }: MatrixRow): string {
  return outcome === 'missed' ? `no violation in ${runs} runs` : `${outcome}: ${sentence}`;
}

function checkerRows(rows: readonly MatrixRow[]): string[][] {
  const names = [...new Set(rows.flatMap(({ checkers }) => checkers))];
  return names
    .map((name) => {
      const saw = rows.filter(({ checkers }) => checkers.includes(name));
      return {
        name,
        saw: saw.length,
        alone: saw.filter((row) => row.checkers.length === 1).length,
      };
    })
    .sort((a, b) => b.saw - a.saw || b.alone - a.alone || (a.name < b.name ? -1 : 1))
    .map(({ name, saw, alone }) => [name, String(saw), String(alone)]);
}

/** Gives neighbouring checkers with equal counts one row. */
function joinTies(rows: readonly (readonly string[])[]): string[][] {
  const joined: string[][] = [];
  for (const row of rows) {
    const last = joined.at(-1);
    if (last !== undefined && last[1] === row[1] && last[2] === row[2]) {
      last[0] = `${last[0]}, ${row[0]}`;
    } else joined.push([...row]);
  }
  return joined;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}
