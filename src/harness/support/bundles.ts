/** Bundles that live as long as this process, each made once. */
import { copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { bundleServer, type SourcePatch } from '../../build/bundle.ts';
import { isBuilt } from '../../build/installation.ts';
import { keptBundle } from '../../build/kept-bundles.ts';
import { HarnessError } from './harness-error.ts';
import { isDiskFull, MAKE_SPACE, makeTemporaryFolder } from './temporary-folder.ts';
import { Watchdog } from './watchdog.ts';

let folder: string | undefined;
const made = new Map<string, Promise<string>>();

/** It is removed when this process ends. */
export function temporaryFolder(): string {
  if (folder === undefined) {
    const created = makeTemporaryFolder('umpire-cli-');
    const watchdog = new Watchdog(created);
    process.once('exit', () => {
      rmSync(created, { recursive: true, force: true });
      watchdog.close();
    });
    folder = created;
  }
  return folder;
}

export interface ProgramBundle {
  readonly name: string;
  /** Below the project's root. */
  readonly entryPoint: string;
  /** Names of the known bugs that `patches` puts in. */
  readonly bugs?: readonly string[];
  readonly patches?: () => readonly SourcePatch[];
}

/** The copy outlives the kept bundle, which another process may remove. */
async function bundleOrCopy(
  entryPoint: string,
  patches: readonly SourcePatch[],
  outputFile: string,
): Promise<string> {
  const bundle = async (path: string): Promise<readonly string[]> => {
    const inputs: string[] = [];
    await bundleServer({ entryPoint, patches, outputFile: path, inputs });
    return inputs;
  };
  const isKept = !isBuilt && entryPoint.startsWith('src/');
  const kept = isKept ? await keptBundle([entryPoint, patches], bundle) : undefined;
  if (kept === undefined) await bundle(outputFile);
  else copyFileSync(kept, outputFile);
  return outputFile;
}

/** The path of a file that `node` and workers run. */
export function bundleOnce(program: ProgramBundle): Promise<string> {
  const { name, entryPoint, bugs = [], patches = () => [] } = program;
  const file = [name, ...bugs].join('-');
  const known = made.get(file);
  if (known !== undefined) return known;
  const outputFile = join(temporaryFolder(), `${file}.mjs`);
  const building = bundleOrCopy(entryPoint, patches(), outputFile).catch((error) => {
    if (isDiskFull(error)) {
      throw new HarnessError(
        'disk-full',
        `The ${name} cannot be bundled: the disk of ${outputFile} is full.`,
        MAKE_SPACE,
      );
    }
    throw new HarnessError(
      'bundle-failed',
      `The ${name} cannot be bundled${bugs.length > 0 ? ` with ${bugs.join(', ')}` : ''}.`,
      'If a text to patch is gone, bring the zoo entry up to the sources.',
      messageOf(error),
    );
  });
  made.set(file, building);
  return building;
}
