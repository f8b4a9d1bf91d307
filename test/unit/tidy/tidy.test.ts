import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  importsOf,
  readSources,
  resolveImport,
  root,
  type SourceFile,
  stripText,
} from './imports.ts';
import { nestedMembersOf } from './members.ts';

/** Benchmarks and scripts may use any part, so the rules leave them out. */
const sources = readSources(['src', 'workloads', 'spec', 'tools']).filter(
  ({ path }) => !/^tools\/(bench|scripts)\//.test(path),
);
const tests = readSources(['test']);

/** Everything a system under test may be built from. Systems do not import each other. */
const systemParts = [
  'src/base/',
  'src/wire/',
  'src/program/',
  'src/build/',
  'src/assertions/',
  'src/server/core/',
  'src/server/runtime/',
  'src/server/',
  'src/client/core/',
  'src/client/',
  'src/checker/',
  'src/harness/world/simulation/',
  'src/harness/',
  'src/jobs/',
  'spec/conform/',
] as const;
const systems = [
  'src/systems/zookeeper/',
  'src/systems/maelstrom/',
  'src/systems/registry/',
  'src/systems/services/',
] as const;

/** Who may import whom, beside itself. The room of a file is the longest prefix in this table. */
const allowed = {
  'src/base/': [],
  'src/wire/': ['src/base/'],
  'src/server/core/': ['src/base/', 'src/wire/'],
  'src/server/runtime/': ['src/base/', 'src/program/', 'src/wire/', 'src/server/core/'],
  'src/server/': ['src/base/', 'src/wire/', 'src/server/core/', 'src/server/runtime/'],
  'src/build/': ['src/base/'],
  'src/assertions/': [],
  'src/program/': ['src/base/'],
  'src/client/core/': ['src/base/', 'src/wire/', 'src/program/'],
  'src/client/': ['src/base/', 'src/wire/', 'src/program/', 'src/client/core/'],
  'src/checker/': ['src/base/'],
  'src/harness/world/simulation/': ['src/base/', 'src/program/', 'src/checker/', 'src/harness/'],
  'src/harness/': [
    'src/assertions/',
    'src/build/',
    'src/base/',
    'src/program/',
    'src/checker/',
    'src/harness/world/simulation/',
  ],
  'src/systems/zookeeper/': [...systemParts, 'spec/'],
  'src/systems/maelstrom/': [...systemParts, 'src/systems/maelstrom/node/'],
  'src/systems/services/': systemParts,
  'src/systems/registry/': [...systemParts, 'src/registry/'],
  'src/registry/': [
    'src/server/core/',
    'src/base/',
    'src/server/runtime/',
    'src/client/core/',
    'src/client/',
    'src/client/discovery/',
  ],
  'src/systems/maelstrom/node/': ['src/base/', 'src/checker/'],
  'src/client/discovery/': ['src/base/', 'src/wire/', 'src/client/core/', 'src/client/'],
  'src/playground/': [...systemParts, ...systems, 'src/report/', 'workloads/', 'spec/'],
  'src/drive/': ['src/base/', 'src/checker/', 'src/harness/', 'spec/'],
  'src/report/': ['src/build/', 'src/base/', 'src/checker/', 'src/harness/'],
  'src/jobs/': [
    'src/build/',
    'src/base/',
    'src/checker/',
    'src/harness/',
    'src/harness/world/simulation/',
    'src/report/',
  ],
  'src/main-job/': [...systemParts, ...systems, 'src/report/', 'workloads/', 'spec/'],
  'src/local/': [...systemParts, 'src/systems/zookeeper/', 'src/report/'],
  'tools/': [...systemParts, ...systems, 'src/main-job/', 'src/cli/', 'workloads/'],
  'src/cli/': [
    'tools/',
    'src/local/',
    'src/main-job/',
    ...systemParts,
    ...systems,
    'src/report/',
    'src/playground/',
    'workloads/',
    'src/experiments/',
    'spec/',
  ],
  'workloads/': ['src/registry/', ...systemParts, ...systems],
  'src/experiments/': [
    'src/main-job/',
    'src/registry/',
    ...systemParts,
    ...systems,
    'src/report/',
    'workloads/',
    'spec/',
  ],
  'spec/conform/': ['src/base/', 'spec/'],
  'spec/': ['src/base/', 'spec/conform/'],
} as const satisfies Readonly<Record<string, readonly string[]>>;
type Room = keyof typeof allowed;
const rooms = Object.keys(allowed) as Room[];

const pureFolders = [
  'src/base/',
  'src/wire/',
  'src/server/core/',
  'src/client/core/',
  'src/checker/',
  'src/server/link/',
  'src/program/program.ts',
  'src/client/discovery/balance.ts',
  'src/client/discovery/layout.ts',
  'src/harness/world/simulation/',
  'src/harness/search/',
  'src/systems/zookeeper/storage-search/',
  'src/systems/maelstrom/protocol/',
  'src/registry/core/',
  'src/systems/zookeeper/contract/',
  'src/systems/zookeeper/checkers/',
  'src/systems/zookeeper/nodes/wire-tap/',
  'src/systems/registry/client.ts',
  'spec/',
];
const purePackages = /^(pure-rand|fflate|ipaddr\.js|@noble\/hashes|@exodus\/bytes|leven|zod)(\/|$)/;
const impure: ReadonlyArray<readonly [string, RegExp]> = [
  ['Buffer', /\bBuffer\b/],
  ['Date', /\bDate\b/],
  ['performance', /\bperformance\s*\./],
  ['Math.random', /\bMath\s*\.\s*random\b/],
  ['floating-point functions', /\bMath\s*\.\s*(log|log2|log10|exp|pow|sin|cos|sqrt|tan)\b/],
  ['crypto', /\bcrypto\s*\./],
  ['timers', /\b(setTimeout|setInterval|setImmediate|queueMicrotask)\s*\(/],
  ['process', /\bprocess\s*\.\s*(env|argv|exit|nextTick|hrtime|memoryUsage|pid|std)/],
  ['console', /\bconsole\s*\./],
  ['Promise', /\bPromise\b/],
  ['async', /\basync\b/],
  ['await', /(?<![.#\w])await\s+[\w(]/],
  ['localeCompare', /\blocaleCompare\b/],
  ['WeakRef', /\b(WeakRef|FinalizationRegistry)\b/],
];

function roomOf(path: string): Room | undefined {
  return [...rooms].sort((a, b) => b.length - a.length).find((room) => path.startsWith(room));
}

/** Breaches of the layer table, `file → import`. */
function layerBreaches(files: readonly SourceFile[]): string[] {
  return files.flatMap((file) => {
    const room = roomOf(file.path);
    return file.imports.flatMap((specifier) => {
      const target = resolveImport(file.path, specifier);
      const targetRoom = roomOf(target);
      if (room === undefined || targetRoom === undefined || targetRoom === room) return [];
      // The harness judges by a user's model, so it may import the model checker, but none of the models.
      if (room === 'src/harness/' && target.startsWith('spec/kernel/')) return [];
      // The models follow the server's events, but share no code with its protocols.
      if (room === 'spec/conform/' && /^src\/wire\/(zxid|protocol-event)\.ts$/.test(target))
        return [];
      const mayImport: readonly Room[] = allowed[room];
      return mayImport.includes(targetRoom) ? [] : [`${file.path} → ${target}`];
    });
  });
}

/** The entry points are for users. A source imports the file that declares a name. */
function importsOfEntryPoints(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, imports }) =>
    imports
      .map((specifier) => resolveImport(path, specifier))
      .filter((target) => target.startsWith('src/api/') && !path.startsWith('src/api/'))
      .map((target) => `${path} → ${target}`),
  );
}

/** These files have to spell the names that stored files use. */
const namesStoredKeys = (path: string): boolean =>
  path.startsWith('src/harness/store/migrations/') || path === 'src/harness/plan/stored-keys.ts';

/** Finds the words also as parts of names, such as `leaderSid` and `TICK_TIME_MS`. */
function zookeeperWords(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) => {
    if (!/^src\/(base|checker|harness|jobs|report)\//.test(path) || namesStoredKeys(path))
      return [];
    const words = text.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ');
    const word = /zxid|learner|\bsids?\b|\btick time\b/i.exec(words)?.[0];
    return word === undefined ? [] : [`${path}: ${word}`];
  });
}

function purityBreaches(files: readonly SourceFile[]): string[] {
  return files.flatMap((file) => {
    const isPure =
      pureFolders.some((folder) => file.path.startsWith(folder)) ||
      /^workloads\/.*checks/.test(file.path);
    if (!isPure) return [];
    const packages = file.imports.filter(
      (name) => !name.startsWith('.') && !purePackages.test(name),
    );
    const words = impure.filter(([, pattern]) => pattern.test(file.code)).map(([name]) => name);
    return [...packages, ...words].map((name) => `${file.path}: ${name}`);
  });
}

function cycles(files: readonly SourceFile[]): string[] {
  return cyclesIn(
    new Map(
      files.map(({ path, imports }) => [path, imports.map((name) => resolveImport(path, name))]),
    ),
  );
}

/** Maps each folder to the folders beside it that it imports. */
function folderImports(files: readonly SourceFile[]): Map<string, Set<string>> {
  const graph = new Map<string, Set<string>>();
  for (const { path, imports } of files) {
    const from = path.split('/').slice(0, -1);
    for (const name of imports.filter((specifier) => specifier.startsWith('.'))) {
      const to = resolveImport(path, name).split('/').slice(0, -1);
      const depth = from.findIndex((folder, at) => folder !== to[at]) + 1;
      // The table above orders the top level.
      if (depth < 2 || depth > to.length) continue;
      const folder = from.slice(0, depth).join('/');
      graph.set(folder, (graph.get(folder) ?? new Set<string>()).add(to.slice(0, depth).join('/')));
    }
  }
  return graph;
}

function cyclesIn(graph: ReadonlyMap<string, Iterable<string>>): string[] {
  const state = new Map<string, 'open' | 'done'>();
  const found: string[] = [];
  const visit = (path: string, trail: readonly string[]): void => {
    if (state.get(path) === 'done' || !graph.has(path)) return;
    if (state.get(path) === 'open') {
      found.push([...trail.slice(trail.indexOf(path)), path].join(' → '));
      return;
    }
    state.set(path, 'open');
    for (const target of graph.get(path) ?? []) visit(target, [...trail, path]);
    state.set(path, 'done');
  };
  for (const path of graph.keys()) visit(path, []);
  return found;
}

describe('the house is tidy', () => {
  test('enough files were seen for the rest to mean something', () => {
    expect(sources.length).toBeGreaterThan(100);
    const found = new Set(sources.map(({ path }) => roomOf(path)));
    expect(rooms.filter((room) => !found.has(room))).toEqual([]);
  });

  test('rooms import only what the table allows', () => {
    expect(layerBreaches(sources)).toEqual([]);
  });

  test('the harness, the jobs and the checkers know no system', () => {
    const problems = sources.flatMap(({ path, text }) => {
      if (!/^src\/(harness|jobs|checker)\//.test(path) || namesStoredKeys(path)) return [];
      const word = /zookeeper|znode/i.exec(text)?.[0];
      return word === undefined ? [] : [`${path}: ${word}`];
    });
    expect(problems).toEqual([]);
  });

  test("shared code uses none of ZooKeeper's words", () => {
    expect(zookeeperWords(sources)).toEqual([]);
  });

  test('no source imports an entry point', () => {
    expect(importsOfEntryPoints(sources)).toEqual([]);
  });

  // A new member needs two users. Prefer behaviour that the implementer supplies, or a case of a tagged union.
  test.each([
    ['System', 204],
    ['World', 60],
    ['Workload', 100],
    ['FaultKind', 68],
  ])('%s has at most %i members, with the nested ones', (name, most) => {
    const files = sources.filter(({ path }) => path.startsWith('src/harness/interfaces/'));
    const members = nestedMembersOf(files.map(({ text }) => text).join('\n'), name);
    expect(members).toContain(`${name}.name`);
    expect(members.length).toBeLessThanOrEqual(most);
  });

  test('the pure zone reads no clock, no randomness, no world', () => {
    expect(purityBreaches(sources)).toEqual([]);
  });

  test('there is no import cycle, also not of types', () => {
    expect(cycles(sources)).toEqual([]);
  });

  test('folders beside each other do not import each other in a cycle', () => {
    expect(cyclesIn(folderImports(sources))).toEqual([]);
  });

  test('judging does not import running', () => {
    const graph = folderImports(sources);
    const reached = new Set(['src/harness/judge']);
    for (const folder of reached) for (const next of graph.get(folder) ?? []) reached.add(next);
    expect(reached).toContain('src/harness/plan');
    expect(reached).not.toContain('src/harness/run');
  });

  test('test/unit mirrors the sources', () => {
    const folders = new Set(
      tests.flatMap(
        ({ path }) => /^test\/unit\/(?!tidy|checker\/definitions)(.*)\//.exec(path)?.[1] ?? [],
      ),
    );
    const isMirror = (folder: string) =>
      ['src', '.', 'test'].some((top) => existsSync(join(root, top, folder)));
    expect([...folders].filter((folder) => !isMirror(folder))).toEqual([]);
  });

  test('names and leftovers', () => {
    const problems = sources.flatMap(({ path, text, code }) => {
      const name = path.split('/').at(-1) ?? '';
      return [
        /^[a-z0-9.-]+\.tsx?$/.test(name) ? undefined : 'not kebab-case',
        /\b(TODO|FIXME|XXX)\b/.test(text) ? 'a leftover marker' : undefined,
        /\bexport default\b/.test(code) ? 'a default export' : undefined,
        /@ts-(ignore|expect-error|nocheck)/.test(text) ? 'a silenced type error' : undefined,
        /:\s*any\b|\bas any\b|<any>/.test(code) ? 'any' : undefined,
        /^(#!.*\n)?\/\*\*/.test(text) || name === 'index.ts' || path.includes('/browser/')
          ? undefined
          : 'no header comment',
      ].flatMap((problem) => (problem === undefined ? [] : [`${path}: ${problem}`]));
    });
    expect(problems).toEqual([]);
  });

  test('no test is switched off or focused without a reason that is printed', () => {
    const problems = tests.flatMap(({ path, code }) =>
      /\b(test|it|describe)\.(only|skip|todo)\s*\(/.test(code) ? [path] : [],
    );
    expect(problems).toEqual([]);
  });
});

describe('the tidy test can fail', () => {
  const file = (path: string, text: string): SourceFile => ({
    path,
    text,
    code: stripText(text),
    imports: importsOf(text),
  });

  test('on a system that imports another, and on jobs that import a system', () => {
    const text = "import { a } from '../../systems/zookeeper/system.ts';\n";
    const files = ['src/systems/services/x.ts', 'src/jobs/stored/x.ts'].map((one) =>
      file(one, text),
    );
    expect(layerBreaches(files)).toHaveLength(2);
  });

  test("on a word of ZooKeeper's in shared code", () => {
    const found = (text: string) => zookeeperWords([file('src/harness/x.ts', text)]).length;
    expect(['leaderSid', 'TICK_TIME_MS', 'tickTimeMs', 'side'].map(found)).toEqual([1, 1, 1, 0]);
  });

  test('on an import of an entry point', () => {
    const importing = (target: string) => [file('src/cli/x.ts', `await import('../${target}');\n`)];
    expect(importsOfEntryPoints(importing('api/harness.ts'))).toHaveLength(1);
    expect(importsOfEntryPoints(importing('harness/plan/plan.ts'))).toEqual([]);
  });

  test('on a breach of the table, impurity and a cycle', () => {
    const breach = file('src/base/x.ts', "import { a } from '../wire/jute.ts';\n");
    expect(layerBreaches([breach])).toHaveLength(1);
    const impureFile = file(
      'src/wire/x.ts',
      "import fs from 'node:fs';\n// Date is only named here\nconst now = Date.now();\n",
    );
    expect(purityBreaches([impureFile])).toEqual(['src/wire/x.ts: node:fs', 'src/wire/x.ts: Date']);
    const a = file('src/base/a.ts', "import { b } from './b.ts';\n");
    const b = file('src/base/b.ts', "import { a } from './a.ts';\n");
    expect(cycles([a, b])).toHaveLength(1);
    expect(cycles([a, file('src/base/b.ts', "import type { a } from './a.ts';\n")])).toHaveLength(
      1,
    );
  });
});
