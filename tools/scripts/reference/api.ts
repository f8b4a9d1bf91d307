/** The reference of the API by TypeDoc: one page for each entry point. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import {
  Application,
  Converter,
  type ProjectReflection,
  ReflectionKind,
  type TypeDocOptions,
  TypeScript as ts,
} from 'typedoc';
import { load, type PluginOptions } from 'typedoc-plugin-markdown';
import settings from '../../../tsconfig.json' with { type: 'json' };
import { entryPoints } from '../entry-points.ts';
import { code, page, table } from './markdown.ts';

const options: TypeDocOptions & PluginOptions = {
  plugin: [load],
  name: 'umpire',
  logLevel: 'Warn',
  readme: 'none',
  router: 'module',
  disableSources: true,
  excludeExternals: true,
  excludeProtected: true,
  hidePageHeader: true,
  hidePageTitle: true,
  hideBreadcrumbs: true,
  useCodeBlocks: true,
  expandParameters: true,
  expandObjects: true,
  groupOrder: ['Functions', 'Classes', 'Variables', 'Constructors', '*'],
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeAliasPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  propertyMembersFormat: 'table',
  tableColumnSettings: {
    hideInherited: true,
    hideModifiers: true,
    hideOverrides: true,
  },
};

const entries = entryPoints.filter(({ entry }) => entry !== 'umpire');

function programOf(files: readonly string[], root: string): ts.Program {
  const compilerOptions = {
    ...ts.convertCompilerOptionsFromJson(settings.compilerOptions, root).options,
    // Otherwise the order of a union's members depends on the order of the files.
    stableTypeOrdering: true,
  };
  return ts.createProgram(files, compilerOptions);
}

/** Removes what cannot be imported. It must run before TypeDoc forms its groups. */
function prune(project: ProjectReflection, program: ts.Program): void {
  const checker = program.getTypeChecker();
  for (const { entry, file } of entries) {
    // TypeDoc also shows the value behind a name that is exported only as a type.
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile);
    const values = checker
      .getTypeOfSymbol(module as ts.Symbol)
      .getProperties()
      .map(({ name }) => name);
    const { children = [] } = project.children?.find(({ name }) => name === basename(entry)) ?? {};
    for (const child of children.filter(({ name }) => !values.includes(name))) {
      for (const part of [child, ...(child.children ?? [])]) {
        if (
          part.kindOf([ReflectionKind.Variable, ReflectionKind.Constructor]) ||
          part.flags.isStatic
        )
          project.removeReflection(part);
      }
    }
  }
}

/** The pages by their paths below the folder of references. */
export async function apiPages(root: string): Promise<[string, string][]> {
  const program = programOf(
    entries.map(({ file }) => file),
    root,
  );
  const app = await Application.bootstrapWithPlugins(options, []);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => prune(project, program));
  const project = app.converter.convert(
    entries.map(({ entry, file }) => ({
      displayName: basename(entry),
      program,
      sourceFile: program.getSourceFile(file) as ts.SourceFile,
    })),
  );
  for (const member of Object.values(project.reflections)) {
    if (member.isDeclaration() || member.isSignature()) {
      // These would name base types that the reference leaves out.
      delete member.inheritedFrom;
      delete member.overwrites;
      delete member.implementationOf;
    }
    // The fields of a type that is inferred from a codec would show that codec as their default.
    if (member.isDeclaration() && member.parent?.kindOf(ReflectionKind.Interface)) {
      delete member.defaultValue;
    }
  }
  const folder = mkdtempSync(join(tmpdir(), 'umpire-reference-'));
  try {
    await app.outputs.writeOutput({ name: 'markdown', path: folder }, project);
    if (app.logger.hasErrors()) throw new Error('TypeDoc failed; its messages are above');
    const index = page('API', [
      '`umpire` exports the names of `umpire/client` and `umpire/server`.',
      table(
        ['entry point', 'names'],
        (project.children ?? []).map(({ name, children = [] }) => [
          `[umpire/${name}](${name}.md)`,
          children.map((child) => code(child.name)).join(', '),
        ]),
      ),
    ]);
    return [
      ['api/README.md', index],
      ...entries.map(({ entry }): [string, string] => {
        const name = `${basename(entry)}.md`;
        return [`api/${name}`, page(entry, [readFileSync(join(folder, name), 'utf8').trim()])];
      }),
    ];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
