/** `--reporter=./test/support/setup/times-reporter.ts` prints the times of each project, and of the files that take longest. */
import type { Reporter, TestModule } from 'vitest/node';
import type { Times } from './times.ts';

export interface TimedFile extends Times {
  readonly project: string;
  readonly path: string;
}

const FILES_SHOWN = 20;

const wallMs = (files: readonly Times[]): number =>
  Math.max(...files.map(({ endMs }) => endMs)) - Math.min(...files.map(({ startMs }) => startMs));

function row(name: string, files: readonly Times[]): string {
  const processorMs = files.reduce((sum, file) => sum + file.processorMs, 0);
  const cells = [wallMs(files), processorMs].map((ms) => `${Math.round(ms / 1000)} s`.padStart(10));
  return `${cells.join('')}  ${name}`;
}

/** The wall time of a project lasts from the start of its first file to the end of its last. So those of projects overlap. */
export function timesTable(files: readonly TimedFile[]): string[] {
  const projects = [...new Set(files.map(({ project }) => project))];
  const filesOf = (name: string) => files.filter(({ project }) => project === name);
  const longest = files.toSorted((a, b) => wallMs([b]) - wallMs([a])).slice(0, FILES_SHOWN);
  return [
    '      wall processor  (with child processes, but without containers)',
    ...projects.map((name) => row(name, filesOf(name))),
    row('all projects', files),
    ...longest.map((file) => row(file.path, [file])),
  ];
}

export default class TimesReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    // A file that was skipped as a whole has no times.
    const files = modules.flatMap((file) => {
      const { times } = file.meta() as { readonly times?: Times };
      return times ? { ...times, project: file.project.name, path: file.relativeModuleId } : [];
    });
    if (files.length > 0) console.log(timesTable(files).join('\n'));
  }
}
