/** Finds the names that programs and scripts of users can depend on, as the lines of public-api.txt. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Command } from 'commander';
import type TypeScript from 'typescript';
import manifest from '../../package.json' with { type: 'json' };
import { projectRoot } from '../../src/build/installation.ts';
import { operationsHelp } from '../../src/cli/commands/client/client-operations.ts';
import { buildProgram } from '../../src/cli/program.ts';
import { loadAllOptions } from '../../src/cli/shared/lazy-options.ts';
import { entryPoints } from '../entry-points.ts';
import { parseOnly } from '../reference/exports.ts';

// An import would scan the whole compiler for the names of its exports first.
const ts = createRequire(import.meta.url)('typescript') as typeof TypeScript;

export async function findNames(): Promise<string[]> {
  const program = buildProgram(async () => {});
  await loadAllOptions(program);
  return [
    ...exportNames(),
    ...Object.keys(manifest.bin).map((name) => `command ${name}`),
    ...commandNames(program, 'umpire'),
    ...clientNames(),
    ...Object.keys(manifest.scripts).map((name) => `script ${name}`),
    ...dispatchedNames(),
  ];
}

function exportNames(): string[] {
  const program = parseOnly(entryPoints.map(({ file }) => file));
  const checker = program.getTypeChecker();
  return entryPoints.flatMap(({ entry, file }) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`the entry point ${entry} has no source ${file}`);
    const values = new Set(
      checker
        .getTypeOfSymbol(module)
        .getProperties()
        .map(({ name }) => name),
    );
    return checker.getExportsOfModule(module).flatMap((symbol) => {
      const isAlias = (symbol.flags & ts.SymbolFlags.Alias) !== 0;
      const { flags } = isAlias ? checker.getAliasedSymbol(symbol) : symbol;
      return [
        ...(values.has(symbol.name) ? [`value ${entry} ${symbol.name}`] : []),
        ...((flags & ts.SymbolFlags.Type) === 0 ? [] : [`type ${entry} ${symbol.name}`]),
      ];
    });
  });
}

function commandNames(command: Command, path: string): string[] {
  const flags = command.options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
  return [
    `command ${path}`,
    ...flags.map((flag) => `flag ${path} ${flag}`),
    ...command.commands.flatMap((below) =>
      [below.name(), ...below.aliases()].flatMap((name) => commandNames(below, `${path} ${name}`)),
    ),
  ];
}

function clientNames(): string[] {
  return [...operationsHelp().matchAll(/^ {2}(\w+)(.*)/gm)].flatMap(([, name, usage = '']) =>
    [`command umpire client ${name}`].concat(
      [...usage.matchAll(/\[(-[\w-]+)/g)].map(([, flag]) => `flag umpire client ${name} ${flag}`),
    ),
  );
}

/** These names exist only in the code that dispatches on them. They are the quoted texts in each match. */
const dispatchers: readonly (readonly [prefix: string, file: string, pattern: RegExp])[] = [
  ['route serve', 'src/local/serve-store.ts', /pathname(?: === |\.startsWith\()'.*?'/g],
  ['route admin', 'src/server/runtime/admin/admin-commands.ts', /names: \[.*?\]/gs],
  ['route admin', 'src/server/runtime/admin/admin-data-commands.ts', /\['\w+', \w+\]/g],
  ['route ensemble', 'src/local/control-server.ts', /'[A-Z]+ \/.*?':/g],
  ['route metrics', 'src/server/runtime/admin/http-servers.ts', /METRICS_PATH = '.*?'/g],
  ['route registry', 'src/registry/core/service.ts', /(?:api|rest\[\d\]) === '.*?'/g],
  ['route eureka', 'src/registry/core/eureka.ts', /case '[A-Z]+ .*?'/g],
  ['route nacos', 'src/registry/core/nacos.ts', /route === '.*?'/g],
  ['flag umpire-registry', 'src/registry/main.ts', /\.option\(\s*'.*?'/g],
];

function dispatchedNames(): string[] {
  return dispatchers.flatMap(([prefix, file, pattern]) => {
    const matches = readFileSync(join(projectRoot, file), 'utf8').match(pattern);
    if (matches === null)
      throw new Error(`${file} has no ${pattern}; adapt ${import.meta.filename}`);
    return [...matches.join().matchAll(/'(.*?)(?: <\w+>)?'/g)].map(
      ([, name]) => `${prefix} ${name}`,
    );
  });
}
