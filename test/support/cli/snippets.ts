/** The code blocks of the documents, and how a test runs those in TypeScript. test/manual runs the commands. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import settings from '../../../tsconfig.json' with { type: 'json' };

const root = resolve(import.meta.dirname, '../../..');

interface Snippet {
  readonly name: string;
  readonly code: string;
  /** Undefined if the document does not say what it prints. */
  readonly prints: string | undefined;
}

export interface Block {
  /** Empty for a block without a tag, and for one that is only indented. */
  readonly language: string;
  /** The number of its first line of code. */
  readonly line: number;
  readonly code: string;
  /** The texts of the HTML comments directly above it, one for each line. */
  readonly comments: readonly string[];
}

const COMMENTS = /(?<comments>(?:^ *<!--.*-->\n)*)/;
const FENCED =
  /^(?<indent>[ >]*)(?<fence>`{3,}|~{3,}) *(?<language>\w*).*\n(?<fenced>[\s\S]*?)^[ >]*\k<fence>$/;
const INDENTED = /(?<=\n\n)(?<indented>(?:(?: {4}|\t).*\n)+)/;
const BLOCK = new RegExp(`${COMMENTS.source}(?:${FENCED.source}|${INDENTED.source})`, 'gm');

/** The code blocks of a Markdown text, without their indentation. */
export function blocksIn(text: string): readonly Block[] {
  return [...text.matchAll(BLOCK)].map(({ index, groups = {} }) => {
    const { comments = '', indent = '(?: {4}|\t)', language = '', fenced, indented = '' } = groups;
    const above = text.slice(0, index + comments.length).split('\n').length;
    return {
      language,
      line: fenced === undefined ? above : above + 1,
      code: (fenced ?? indented).replace(new RegExp(`^${indent}`, 'gm'), ''),
      comments: [...comments.matchAll(/<!--(.*)-->/g)].map(([, comment = '']) => comment.trim()),
    };
  });
}

export const readPage = (file: string): string => readFileSync(join(root, file), 'utf8');

/** The examples of a document that import `module`, such as `umpire/checker`. */
export function snippetsOf(file: string, module: string): readonly Snippet[] {
  const blocks = blocksIn(readPage(file));
  return blocks.flatMap(({ language, line, code }, at) => {
    if (language !== 'ts' || !code.includes(`'${module}'`)) return [];
    const next = blocks[at + 1];
    const prints = next?.language === 'text' ? next.code : undefined;
    return [{ name: `${file}:${line}`, code, prints }];
  });
}

/** Applies a `diff` block, whose hunks are separated by `@@`. */
export function patched(code: string, diff: string): string {
  return diff.split('@@\n').reduce((text, hunk) => {
    const without = (lines: RegExp): string => hunk.replace(lines, '').replace(/^./gm, '');
    const old = without(/^\+.*\n/gm);
    if (!text.includes(old)) throw new Error(`The file does not have these lines:\n${old}`);
    return text.replace(old, () => without(/^-.*\n/gm));
  }, code);
}

/** Runs an example in `folder`, and returns what it prints. */
export async function runSnippet(code: string, folder: string): Promise<string> {
  const outfile = join(folder, 'snippet.mjs');
  await build({
    // The paths of tsconfig.json lead from `umpire/…` to the sources.
    stdin: { contents: code, loader: 'ts', resolveDir: root, sourcefile: 'snippet.ts' },
    absWorkingDir: root,
    bundle: true,
    // Some of the bundled packages are CommonJS.
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
    platform: 'node',
    format: 'esm',
    outfile,
    logLevel: 'silent',
  });
  return execFileSync(process.execPath, [outfile], { encoding: 'utf8', cwd: folder });
}

/** Compiles examples in `folder` under the project's own rules, and returns what the compiler reports. */
export function complaintsAbout(snippets: readonly Snippet[], folder: string): string {
  const files = snippets.map(({ code }, at) => {
    const path = join(folder, `snippet-${at}.ts`);
    writeFileSync(path, code);
    return path;
  });
  const paths = Object.entries(settings.compilerOptions.paths).map(([name, targets]) => {
    return [name, targets.map((target) => join(root, target))] as const;
  });
  const config = {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: {
      noEmit: true,
      rootDir: '/',
      typeRoots: [join(root, 'node_modules/@types')],
      paths: Object.fromEntries(paths),
    },
    include: [],
    files,
  };
  writeFileSync(join(folder, 'package.json'), '{"type": "module"}');
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
  const compiler = join(root, 'node_modules/typescript-7/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler, '-p', folder], { encoding: 'utf8' });
  return stdout;
}
