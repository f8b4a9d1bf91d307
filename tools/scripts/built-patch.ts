/**
 * Translates a patch of a source file into a patch of a bundle, by compiling only that file. In a bundle, esbuild adds a number to
 * each name that another module has too, so the new lines get the names that are visible at their place.
 */
import { type Node, parse } from 'acorn';
import { transformSync } from 'esbuild';
import { analyze, type ScopeManager } from 'eslint-scope';
import { applyPatches, type SourcePatch } from '../../src/build/bundle.ts';
import { patchBetween } from './patch-between.ts';

type Range = readonly [start: number, end: number];

const compiled = (source: string): string =>
  transformSync(source, {
    loader: 'ts',
    target: 'node26',
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
  }).code;

/** `{ data: data2 }` is what a bundle has for `{ data }`. */
const withoutNumbers = (code: string): string =>
  code.replaceAll(/\b([a-z_]\w*?)\d+\b/gi, '$1').replaceAll(/\b(\w+): \1\b(?=[, ]|$)/gm, '$1');

const overlaps = ({ start, end }: Node, range: Range): boolean =>
  start < range[1] && end > range[0];

/** Also returns the positions of shorthand properties, where a name is both a key and a variable. */
function scopesOf(code: string): { manager: ScopeManager; shorthands: Set<number> } {
  const tree = parse(code, { ecmaVersion: 'latest', sourceType: 'module', ranges: true });
  const shorthands = new Set<number>();
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return;
    if ('shorthand' in node && node.shorthand === true)
      shorthands.add((node as unknown as Node).start);
    for (const child of Object.values(node)) visit(child);
  };
  visit(tree);
  const manager = analyze(tree as never, { ecmaVersion: 2026, sourceType: 'module' });
  return { manager, shorthands };
}

/** Every module of a bundle follows a comment with its path. */
function sectionOf(program: string, file: string): string | undefined {
  const [, ...rest] = program.split(`\n// ${file}\n`);
  return rest.length === 0
    ? undefined
    : rest.map((text) => text.split(/^\/\/ \S+$|^export \{/m)[0]).join('');
}

/** The lines of the section that were compiled from `lines`. */
function rangeOf(lines: string, section: string): Range {
  const plain = withoutNumbers(section);
  const parts = plain.split(withoutNumbers(lines));
  if (parts.length !== 2) throw new Error(`the bundle has its lines ${parts.length - 1} times`);
  const first = (parts[0] as string).split('\n').length - 1;
  const all = section.split('\n');
  const start = all.slice(0, first).reduce((sum, line) => sum + line.length + 1, 0);
  return [start, start + all.slice(first, first + lines.split('\n').length).join('\n').length];
}

/** The module's own variables at that place, and those that it uses from other modules. */
function visibleNames(section: string, range: Range): Set<string> {
  const { scopes, globalScope } = scopesOf(section).manager;
  const own = scopes
    .filter(({ block }) => overlaps(block as Node, range))
    .flatMap(({ variables }) => variables);
  const used = globalScope?.through.map(({ identifier }) => identifier) ?? [];
  return new Set([...own, ...used].map(({ name }) => name));
}

/** Returns that range of the code, with the names of the bundle. */
function renamed(code: string, range: Range, visible: ReadonlySet<string>): string {
  const { manager, shorthands } = scopesOf(code);
  const newTexts = new Map<Node, string>();
  for (const { name, scope, identifiers, references } of manager.scopes.flatMap(
    (one) => one.variables,
  )) {
    const uses = [
      ...identifiers,
      ...references.map(({ identifier }) => identifier),
    ] as unknown as Node[];
    const inside = uses.filter((use) => overlaps(use, range));
    if (inside.length === 0) continue;
    const found = [...visible].filter((one) => one === name || one.replace(/\d+$/, '') === name);
    if (found.length > 1 || (found.length === 0 && scope.type === 'module'))
      throw new Error(`the bundle has ${found.length} variables for ${name} at that place`);
    const [other = name] = found;
    if (other === name) continue;
    for (const use of inside)
      newTexts.set(use, shorthands.has(use.start) ? `${name}: ${other}` : other);
  }
  let text = '';
  let [done] = range;
  for (const [{ start, end }, newText] of [...newTexts].sort(([a], [b]) => a.start - b.start)) {
    if (start < done) continue;
    text += code.slice(done, start) + newText;
    done = end;
  }
  return text + code.slice(done, range[1]);
}

/** `source` is the text of the patch's file. Returns undefined if the program lacks that file. */
export function builtPatch(
  program: string,
  source: string,
  patch: SourcePatch,
): Omit<SourcePatch, 'file'> | undefined {
  const section = sectionOf(program, patch.file);
  if (section === undefined) return undefined;
  const before = compiled(source);
  const after = compiled(applyPatches(source, [patch]));
  const { find, replacement } = patchBetween(before, after);
  // A bundle leaves out the code that the program does not use.
  if (!withoutNumbers(section).includes(withoutNumbers(find)))
    return { find: `// ${patch.file}\n`, replacement: `// ${patch.file}\n` };
  try {
    const range = rangeOf(find, section);
    const start = before.indexOf(find);
    const lines = renamed(after, [start, start + replacement.length], visibleNames(section, range));
    const patched = section.slice(0, range[0]) + lines + section.slice(range[1]);
    // The lines may also occur in another module.
    return patchBetween(section, patched, program);
  } catch (cause) {
    throw new Error(`a patch of ${patch.file} cannot be built. Give it more lines to find`, {
      cause,
    });
  }
}
