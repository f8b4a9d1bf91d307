/**
 * `--reporter=./test/support/setup/times-reporter.ts` prints the times of each project, and of the most expensive files. It also writes
 * the times of all files, in seconds, to the JSON file that `UMPIRE_TEST_TIMES` names.
 */
import { writeFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';
import type { Times } from './times.ts';

export interface TimedFile extends Times {
  readonly project: string;
  readonly path: string;
}

const FILES_SHOWN = 10;

// Tests that start Vitest again must not write to the file.
const { UMPIRE_TEST_TIMES: timesFile } = process.env;
delete process.env.UMPIRE_TEST_TIMES;

const wallMs = (files: readonly Times[]): number =>
  Math.max(...files.map(({ endMs }) => endMs)) - Math.min(...files.map(({ startMs }) => startMs));

function row(name: string, files: readonly Times[]): string {
  const processorMs = files.reduce((sum, file) => sum + file.processorMs, 0);
  const cells = [wallMs(files), processorMs].map((ms) =>
    `${(ms / 1000).toFixed(1)} s`.padStart(10),
  );
  return `${cells.join('')}  ${name}`;
}

/** The wall time of a project lasts from the start of its first file to the end of its last. So those of projects overlap. */
export function timesTable(files: readonly TimedFile[]): string[] {
  const projects = [...new Set(files.map(({ project }) => project))];
  const filesOf = (name: string) => files.filter(({ project }) => project === name);
  const dearest = files.toSorted((a, b) => b.processorMs - a.processorMs).slice(0, FILES_SHOWN);
  return [
    '      wall processor  (with child processes, but without containers)',
    ...projects.map((name) => row(name, filesOf(name))),
    row('all projects', files),
    ...dearest.map((file) => row(file.path, [file])),
  ];
}

function writeTimes(file: string, files: readonly TimedFile[]): void {
  const times: Record<string, object> = {};
  const tenths = (ms: number): number => Math.round(ms / 100) / 10;
  for (const one of files)
    times[one.path] = { wall: tenths(wallMs([one])), processor: tenths(one.processorMs) };
  writeFileSync(file, JSON.stringify(times));
}

export default class TimesReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    // A file that was skipped as a whole has no times.
    const files = modules.flatMap((file) => {
      const { times } = file.meta() as { readonly times?: Times };
      return times ? { ...times, project: file.project.name, path: file.relativeModuleId } : [];
    });
    if (files.length > 0) console.log(timesTable(files).join('\n'));
    if (timesFile !== undefined) writeTimes(timesFile, files);
  }
}
