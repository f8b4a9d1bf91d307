/** `npm run bench`: Apache ZooKeeper and this server take turns under the same load. README.md has the method. */
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, cpus, loadavg, tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { messageOf } from '../../../src/base/thrown.ts';
import { HarnessError } from '../../../src/harness/support/harness-error.ts';
import { compileGenerator, type Figures } from './generator.ts';
import { sections } from './plan.ts';
import { report, type Sample } from './report.ts';
import { apacheSubject, umpireSubject } from './servers.ts';

interface Options {
  readonly rounds: number;
  readonly rows?: readonly string[];
  readonly time: number;
  readonly warm: number;
  readonly data: string;
  readonly jars?: string;
}

function parseSeconds(text: string): number {
  if (Number(text) > 0 && Number.isFinite(Number(text))) return Number(text);
  throw new InvalidArgumentError('Give a number above 0.');
}

function parseCount(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give a whole number above 0.');
}

function parseRows(text: string): string[] {
  const all = sections.flatMap(({ rows }) => rows);
  return text.split(',').flatMap((part) => {
    const rows = all.filter((row) => part !== '' && row.includes(part));
    if (rows.length > 0) return rows;
    throw new InvalidArgumentError(`No row matches "${part}". The rows are: ${all.join(', ')}`);
  });
}

function makeDirectory(parent: string): string {
  try {
    const directory = mkdtempSync(resolve(parent, 'umpire-bench-'));
    process.on('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 10 }));
    return directory;
  } catch (cause) {
    throw new Error(
      `${parent} cannot hold the data: ${messageOf(cause)}\nName a writable directory with --data.`,
      { cause },
    );
  }
}

async function compare(options: Options): Promise<void> {
  if (process.platform !== 'linux') {
    throw new Error('The load generator needs epoll and /proc. Run the benchmark on Linux.');
  }
  const apache = apacheSubject(options.jars);
  const directory = makeDirectory(options.data);
  const { CC = 'cc' } = process.env;
  const generate = compileGenerator(directory, CC);
  const subjects = [apache, await umpireSubject(directory)];
  const isWanted = (row: string): boolean => options.rows?.includes(row) ?? true;
  const settings = {
    directory,
    generate,
    isWanted,
    seconds: options.time,
    warmSeconds: options.warm,
  };
  console.log(
    `${availableParallelism()} × ${cpus()[0]?.model}, load average ${loadavg()[0]}, Node.js ${process.version}\n`,
  );
  const samples: Sample[] = [];
  for (let round = 1; round <= options.rounds; round++) {
    for (const section of sections.filter(({ rows }) => rows.some(isWanted))) {
      for (const subject of round % 2 === 1 ? subjects : subjects.toReversed()) {
        const record = (row: string, figures: Figures): void => {
          if (!isWanted(row)) return;
          samples.push({ row, round, subject: subject.name, ...figures });
          console.error(
            `round ${round} of ${options.rounds}, ${subject.name}, ${row}: ${Math.round(figures.value)}`,
          );
        };
        await section.measure({ subject, record, ...settings });
      }
    }
  }
  console.log(report(samples));
}

const command = new Command('npm run bench --')
  .description(
    'Compare this server with Apache ZooKeeper. A round of all rows takes about five minutes.',
  )
  .option('--rounds <count>', 'turns of each server', parseCount, 3)
  .option(
    '--rows <texts>',
    'only rows whose names contain one of these: solo/get,failover',
    parseRows,
  )
  .option('--time <seconds>', 'measured time of a row', parseSeconds, 3)
  .option('--warm <seconds>', 'mixed load before the rows', parseSeconds, 8)
  .option('--data <directory>', 'a directory on the disk to measure', tmpdir())
  .option('--jars <directory>', "an unpacked Apache ZooKeeper (default: Debian's package)")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 64))
  .parse();

// An exit ends the servers and removes their data.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));
try {
  await compare(command.opts<Options>());
} catch (error) {
  console.error(messageOf(error));
  if (error instanceof HarnessError) console.error(error.advice);
  process.exitCode = 1;
}
