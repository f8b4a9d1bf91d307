/** `npm run same-runs`: shows whether a refactoring has changed any simulated run of the full job or of the examples. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { counted } from '../../src/base/counted.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { differences } from './compare.ts';
import { type Records, recordCheckout, recordCommit, SUBJECTS } from './record.ts';

const CACHE = join(projectRoot, 'node_modules/.cache/same-runs');

/** The trace of a simulated program also depends on Node.js, so each version has its own records. */
function recordsOf(name: string, subjects: readonly string[]): Records {
  const commit = execFileSync('git', ['rev-parse', '--verify', `${name}^{commit}`], {
    cwd: projectRoot,
    encoding: 'utf8',
  }).trim();
  const file = join(CACHE, `${commit}-${process.version}.json`);
  const isKept = existsSync(file);
  const records: Records = isKept
    ? JSON.parse(readFileSync(file, 'utf8'))
    : recordCommit(projectRoot, commit, subjects);
  if (!isKept && subjects.length === Object.keys(SUBJECTS).length) {
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(file, JSON.stringify(records, undefined, 1));
  }
  const isAsked = ([run]: [string, unknown]): boolean =>
    subjects.some((subject) => run.startsWith(`${subject}: `));
  return Object.fromEntries(Object.entries(records).filter(isAsked));
}

function compare(before: string, after: string | undefined, { only }: { only: string[] }): void {
  console.error(`Recording ${before}`);
  const earlier = recordsOf(before, only);
  console.error(`Recording ${after ?? 'the working tree'}`);
  const later = after === undefined ? recordCheckout(projectRoot, only) : recordsOf(after, only);
  const lines = differences(earlier, later);
  for (const line of lines) console.log(line);
  const runs = counted(Object.keys(earlier).length, 'run');
  console.log(`${counted(lines.length, 'difference')} in ${runs}`);
  process.exitCode = lines.length === 0 ? 0 : 1;
}

new Command('npm run same-runs --')
  .description('Compares the plan hash, trace hash, verdict and findings of each simulated run.')
  .argument('<before>', 'a commit')
  .argument('[after]', 'another commit; default: the working tree')
  .addOption(
    new Option('--only <subjects...>', 'compare only these')
      .choices(Object.keys(SUBJECTS))
      .default(Object.keys(SUBJECTS), 'all'),
  )
  .action(compare)
  .parse();
