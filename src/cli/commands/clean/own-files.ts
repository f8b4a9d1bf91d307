/** Tells the runs and files that Umpire wrote from those of the user. `store` is a common name for a folder. */
import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

const TIME = /^\d{4}-\d\d-\d\dT\d{6}\.\d{3}(-\d+)?$/;
/** The files of a run or a job, by their paths in its directory. */
const OWN_FILE = new RegExp(
  `^(${[
    /(plan|result|recording|messages|summary|regression|shard|campaign)\.json/,
    /(history|sessions|tap|runs|observations|events\/\d+)\.ndjson/,
    /report\.html|junit\.xml|summary\.md|origin\.txt|evidence\.zip|rows\.ndjson\.gz|\.in-use/,
    /services\/[^/]+(\.log|\/open\.sh|\/not-kept\.txt)|servers\/[^/]+\/(server|stderr)\.log/,
    /earlier\/[^/]+\/(report\.html|junit\.xml|summary\.md)/,
  ]
    .map(({ source }) => source)
    .join('|')})(\\.tmp)?$`,
);
/** Nodes and services choose the names of their files. Umpire stores those before the result. */
const NODE_FILE = /^((nodes|servers)\/\d+|services\/[^/]+\/data)\//;

export function isRun(path: string, name: string): boolean {
  const has = (file: string, key: string): boolean => {
    try {
      return typeof JSON.parse(readFileSync(join(path, file), 'utf8'))[key] === 'string';
    } catch {
      return false;
    }
  };
  return TIME.test(name) && (has('plan.json', 'workload') || has('result.json', 'verdict'));
}

/** The first file in a run that Umpire did not write. A job has further runs in its directory. */
export function foreignFileIn(run: string, folder = run): string | undefined {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    const name = path.slice(run.length + 1).replaceAll(sep, '/');
    if (entry.isDirectory()) {
      const isInner = !NODE_FILE.test(`${name}/`) && existsSync(join(path, 'result.json'));
      const found = foreignFileIn(isInner ? path : run, path);
      if (found !== undefined) return found;
    } else if (!OWN_FILE.test(name) && !(NODE_FILE.test(name) && isBeforeResult(path, run)))
      return path;
  }
  return undefined;
}

function isBeforeResult(file: string, run: string): boolean {
  const result = lstatSync(join(run, 'result.json'), { throwIfNoEntry: false });
  return lstatSync(file).ctimeMs <= (result?.ctimeMs ?? 0);
}
