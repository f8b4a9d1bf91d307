/**
 * The bytecode of Python modules. Whether a module is compiled or read from `__pycache__` changes the addresses of all later objects,
 * and with them the order of sets. So Python gets its bytecode only from Umpire, which compiles it outside of the run.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { keptFile } from '../../../support/kept-files.ts';
import { HOME } from '../../stepped/launch.ts';

/**
 * Prints the bytecode of each file, behind its size. The head says that Python need not compare it with the source. A file that does
 * not compile has the size 0, and the program then meets the error itself.
 */
const COMPILE = `
import _frozen_importlib_external as loader, marshal, sys
for path in sys.argv[2:]:
    try:
        with open(path, 'rb') as file:
            code = compile(file.read(), path, 'exec', dont_inherit=True, optimize=int(sys.argv[1]))
        data = loader.MAGIC_NUMBER + (1).to_bytes(4, 'little') + bytes(8) + marshal.dumps(code)
    except Exception:
        data = b''
    sys.stdout.buffer.write(len(data).to_bytes(4, 'little') + data)
`;
const BYTECODE = /^(.*)\.[^./]+?-\d+t?(?:\.opt-(\d))?\.pyc$/;
const MOST_BYTES = 1 << 30;
/** The sources of a folder are not looked at again for so long. */
const FRESH_MS = 2000;

export interface Module {
  readonly source: string;
  readonly digest: string;
  readonly bytecode: Uint8Array;
}

interface Folder {
  readonly stamp: string;
  readonly modules: ReadonlyMap<string, Module>;
  checkedMs: number;
}

const folders = new Map<string, Folder>();

function stampOf(path: string): string {
  const { size, mtimeMs, ctimeMs } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return `${path} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** One process compiles a whole folder, because its start takes longer than most modules do. */
function compileAll(python: string, level: string, sources: string[], stamp: string): Folder {
  const path = keptFile('bytecode', [COMPILE, level, stamp], (draft) => {
    const words = ['-I', '-S', '-W', 'ignore', '-c', COMPILE, level, ...sources];
    const env = { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };
    const { status, stdout } = spawnSync(python, words, { env, maxBuffer: MOST_BYTES });
    // A program that only embeds Python cannot compile. It then does so in each run.
    writeFileSync(draft, status === 0 ? stdout : '');
  });
  const packed = readFileSync(path);
  const modules = new Map<string, Module>();
  for (let at = 0, index = 0; at < packed.length; index++) {
    const source = sources[index] as string;
    const end = at + 4 + packed.readUInt32LE(at);
    const bytecode = packed.subarray(at + 4, end);
    if (bytecode.length > 0) {
      const digest = createHash('sha256').update(readFileSync(source)).digest('hex');
      modules.set(source, { source, digest, bytecode });
    }
    at = end;
  }
  return { stamp, modules, checkedMs: performance.now() };
}

/** `path` is where Python looks for the bytecode of a module, below its cache. `python` is the file of the interpreter. */
export function moduleAt(path: string, python: string): Module | undefined {
  const [, stem, level = '0'] = BYTECODE.exec(path) ?? [];
  // The machine's own files are compiled in the run.
  if (stem === undefined || stem.startsWith(`${HOME}/`) || !/\/python[^/]*$/.test(python))
    return undefined;
  const source = `${stem}.py`;
  const folder = dirname(source);
  const key = `${python} ${level} ${folder}`;
  let known = folders.get(key);
  if (known === undefined || performance.now() > known.checkedMs + FRESH_MS) {
    if (statSync(source, { throwIfNoEntry: false }) === undefined) return undefined;
    const names = readdirSync(folder).filter((name) => name.endsWith('.py'));
    const sources = names.sort().map((name) => join(folder, name));
    const stamp = [python, ...sources].map(stampOf).join('\n');
    if (known?.stamp !== stamp) known = compileAll(python, level, sources, stamp);
    known.checkedMs = performance.now();
    folders.set(key, known);
  }
  return known.modules.get(source);
}
