/** The files that earlier releases wrote (`test/fixtures/releases`), and commands that run on them in this process. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { onTestFinished, vi } from 'vitest';
import { runProgram } from '../../../src/cli/program.ts';

/** From a path to the bytes of its file, as Latin-1. */
type Files = Readonly<Record<string, string>>;

/** It is removed when the test ends. */
export function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-stored-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const releases = new Map<string, Files>();

function readRelease(release: string): Files {
  const packed = readFileSync(
    new URL(`../../fixtures/releases/${release}.json.br`, import.meta.url),
  );
  return JSON.parse(brotliDecompressSync(packed).toString()) as Files;
}

/** Unpacks one file or folder of a release into a new folder, and returns its path. */
export function unpack(release: string, part: string): string {
  const files = releases.getOrInsertComputed(release, readRelease);
  const root = scratchFolder();
  for (const [path, content] of Object.entries(files)) {
    if (!`${path}/`.startsWith(`${part}/`)) continue;
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content, 'latin1');
  }
  return join(root, part);
}

export function filesIn(folder: string): Files {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(
    paths
      .sort()
      .map((path) => [relative(folder, path).replaceAll(sep, '/'), readFileSync(path, 'latin1')]),
  );
}

/** Sets fields of a JSON file, or of each line of an NDJSON file. */
export function setFields(file: string, fields: object): void {
  const text = readFileSync(file, 'utf8').trim();
  const values = file.endsWith('.ndjson') ? text.split('\n') : [text];
  writeFileSync(
    file,
    values.map((one) => JSON.stringify({ ...JSON.parse(one), ...fields })).join('\n'),
  );
}

/** Without `--out` the command gets an empty store. `text` has standard output and standard error. */
export async function umpire(...argv: string[]): Promise<{ exitCode: number; text: string }> {
  let text = '';
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((chunk) => {
      text += String(chunk);
      return true;
    }),
  );
  const out = argv.includes('--out') ? [] : ['--out', scratchFolder()];
  try {
    return { exitCode: await runProgram([...argv, ...out]), text };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
