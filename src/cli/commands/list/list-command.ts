/** `umpire list`: what can be run, injected, checked, reached and broken, and the models. */

import { models } from '../../../../spec/models/index.ts';
import { workloads } from '../../../../workloads/index.ts';
import { mixed } from '../../../../workloads/mixed/workload.ts';
import { goalNames } from '../../../harness/judge/goals.ts';
import { checkersIn } from '../../../harness/judge/judge.ts';
import { faultFamilies, faultKinds } from '../../../harness/nemesis/faults.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { readZoo } from '../../../systems/zookeeper/zoo.ts';
import { unknownName } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';
import { loadTestFile } from '../../shared/test-file.ts';

type Row = readonly [name: string, title: string];

const topics: Readonly<Record<string, () => readonly Row[]>> = {
  workloads: () => [...workloads.values(), mixed].map(({ name, title }) => [name, title] as const),
  nemeses: () => [
    ...[...faultKinds.values()].map(({ name, title }) => [name, title] as const),
    ...(mixed.system.faults ?? []).map(
      ({ name, title }) => [name, `ZooKeeper only: ${title}`] as const,
    ),
    ...[...faultFamilies()].map(([name, kinds]) => [name, `family: ${kinds.join(', ')}`] as const),
  ],
  checkers: () =>
    checkersIn(workloads.values()).map(({ name, promise }) => [name, promise] as const),
  goals: () => goalNames(workloads.values()).map((name) => [name, ''] as const),
  zoo: () => [...readZoo().values()].map(({ id, title }) => [id, title] as const),
  models: () => [...models.values()].map(({ name, about }) => [name, about] as const),
};

async function ownFaults(topic: string | undefined, path: string): Promise<Row[]> {
  if (topic !== 'nemeses') {
    throw new UsageError({
      code: 'bad-options',
      what: `The topic ${topic} takes no file.`,
      next: `Leave out ${path}, or use the topic nemeses.`,
    });
  }
  const file = await loadTestFile(path);
  const kinds = [...file.workloads.values()].flatMap(({ system }) => system.faults ?? []);
  return [...new Map(kinds.map(({ name, title }) => [name, title]))];
}

export async function listCommand(
  topic: string | undefined,
  shell: Shell,
  file?: string,
): Promise<number> {
  if (topic !== undefined && !Object.hasOwn(topics, topic)) {
    throw unknownName(topic, 'list', Object.keys(topics));
  }
  const own = file === undefined ? [] : await ownFaults(topic, file);
  const wanted = Object.entries(topics).filter(([name]) => topic === undefined || name === topic);
  const found = wanted.map(([name, rowsOf]) => [name, [...own, ...rowsOf()]] as const);
  for (const [name, rows] of found) {
    const width = Math.max(...rows.map(([row]) => row.length));
    shell.print(`${name}`);
    for (const [row, title] of rows) shell.print(`  ${row.padEnd(width)}  ${title}`.trimEnd());
    shell.print('');
  }
  shell.printJson(
    Object.fromEntries(
      found.map(([name, rows]) => [name, rows.map(([row, title]) => ({ name: row, title }))]),
    ),
  );
  return 0;
}
