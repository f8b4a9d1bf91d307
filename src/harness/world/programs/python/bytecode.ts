/**
 * The bytecode of Python modules. Whether a module is compiled or read from `__pycache__` changes the addresses of all later objects,
 * and with them the order of sets. So Python gets its bytecode only from Umpire, which compiles it outside of the run.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { keptFile, removeOldest } from '../../../support/kept-files.ts';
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
const BATCH_BYTES = 300_000;
/** Each edit of a source leaves a batch in the cache. */
const MOST_KEPT = 4000;
const MOST_BYTES = 1 << 30;
/** The sources of a folder are not looked at again for so long. */
const FRESH_MS = 2000;

export interface Module {
  readonly source: string;
  readonly digest: string;
  readonly bytecode: Uint8Array;
}

/** Modules of one folder that one process compiles, because its start takes longer than most modules do. */
interface Batch {
  readonly sources: string[];
  /** The sizes and times of the interpreter and the sources. */
  stamp: string;
}

/** By the interpreter and the folder. */
const folders = new Map<string, { readonly batches: Batch[]; readonly listedMs: number }>();
/** By the level of optimization and the stamp of a batch. */
const compiled = new Map<string, ReadonlyMap<string, Module>>();
let hasTidied = false;

const stampOf = (path: string, { size, mtimeMs, ctimeMs }: Stats): string =>
  `${path} ${size} ${mtimeMs} ${ctimeMs}\n`;

function listBatches(python: string, folder: string): Batch[] {
  const batches: Batch[] = [];
  let batchBytes = Infinity;
  for (const name of readdirSync(folder).sort()) {
    const source = join(folder, name);
    const stats = name.endsWith('.py') ? statSync(source, { throwIfNoEntry: false }) : undefined;
    if (stats?.isFile() !== true) continue;
    if (batchBytes > BATCH_BYTES) {
      batches.push({ sources: [], stamp: stampOf(python, statSync(python)) });
      batchBytes = 0;
    }
    const batch = batches.at(-1) as Batch;
    batch.sources.push(source);
    batch.stamp += stampOf(source, stats);
    batchBytes += stats.size;
  }
  return batches;
}

function batchOf(python: string, source: string): Batch | undefined {
  const folder = dirname(source);
  const key = `${python} ${folder}`;
  let known = folders.get(key);
  if (known === undefined || performance.now() > known.listedMs + FRESH_MS) {
    const batches = existsSync(folder) ? listBatches(python, folder) : [];
    known = { batches, listedMs: performance.now() };
    folders.set(key, known);
  }
  return known.batches.find(({ sources }) => sources.includes(source));
}

function compile(python: string, level: string, { sources, stamp }: Batch): Map<string, Module> {
  const path = keptFile('bytecode', [COMPILE, level, stamp], (draft) => {
    const words = ['-I', '-S', '-W', 'ignore', '-c', COMPILE, level, ...sources];
    const env = { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };
    const { status, stdout, stderr } = spawnSync(python, words, { env, maxBuffer: MOST_BYTES });
    if (status !== 0) throw new Error(`${python} could not compile ${sources[0]}: ${stderr}`);
    if (!hasTidied) removeOldest('bytecode', MOST_KEPT);
    hasTidied = true;
    writeFileSync(draft, stdout);
  });
  const packed = readFileSync(path);
  const modules = new Map<string, Module>();
  let at = 0;
  for (const source of sources) {
    const bytecode = packed.subarray(at + 4, at + 4 + packed.readUInt32LE(at));
    at += 4 + bytecode.length;
    if (bytecode.length === 0) continue;
    const digest = createHash('sha256').update(readFileSync(source)).digest('hex');
    modules.set(source, { source, digest, bytecode });
  }
  return modules;
}

/**
 * `path` is where Python looks for the bytecode of a module, below its cache. `python` is the file of the interpreter. Without a result,
 * the module is compiled in each run. That is so for the machine's own files, and for a program that only embeds Python.
 */
export function moduleAt(path: string, python: string): Module | undefined {
  const [, stem, level = '0'] = BYTECODE.exec(path) ?? [];
  if (stem === undefined || stem.startsWith(`${HOME}/`) || !/\/python[^/]*$/.test(python))
    return undefined;
  const source = `${stem}.py`;
  const batch = batchOf(python, source);
  if (batch === undefined) return undefined;
  const key = `${level} ${batch.stamp}`;
  if (!compiled.has(key)) compiled.set(key, compile(python, level, batch));
  return compiled.get(key)?.get(source);
}
