/**
 * The programs that the page consists of, bundled for browsers. A bug of the zoo gives a second engine, compiled from
 * patched sources, so that the servers themselves have no switch for it.
 */
import { createHash } from 'node:crypto';
import { build } from 'esbuild';
import { patchPlugin, type SourcePatch } from '../build/bundle.ts';
import { projectRoot } from '../build/installation.ts';
import { patchesOf, zooEntries } from '../systems/zookeeper/zoo.ts';
import { ENGINE_NAME } from './page-parts.ts';

/** Identifies the sources of the servers: another build may play another match. 8 hex digits. */
export function buildOf(engine: string): string {
  return createHash('sha256').update(engine).digest('hex').slice(0, 8);
}

/** `bug`: id of an entry of the zoo. */
export function bundleEngine(bug?: string): Promise<string> {
  const patches = bug === undefined ? [] : patchesOf(zooEntries([bug]));
  return bundle('src/playground/match.ts', ENGINE_NAME, patches);
}

/** `entryPoint`: below the project's root. */
export async function bundle(
  entryPoint: string,
  globalName?: string,
  patches: readonly SourcePatch[] = [],
): Promise<string> {
  const applied = new Set<SourcePatch>();
  const { outputFiles } = await build({
    absWorkingDir: projectRoot,
    entryPoints: [entryPoint],
    bundle: true,
    write: false,
    minifySyntax: true,
    minifyWhitespace: true,
    // Short names depend on the whole text. With them, an engine with a bug may differ from the right one everywhere.
    minifyIdentifiers: globalName !== ENGINE_NAME,
    format: 'iife',
    platform: 'browser',
    target: 'es2023',
    charset: 'utf8',
    logLevel: 'silent',
    tsconfigRaw: { compilerOptions: { target: 'es2023', verbatimModuleSyntax: true } },
    plugins: patches.length === 0 ? [] : [patchPlugin(patches, applied)],
    ...(globalName === undefined ? {} : { globalName }),
  });
  for (const patch of patches) {
    if (!applied.has(patch)) throw new Error(`the patched file ${patch.file} is not in the page`);
  }
  return outputFiles[0]?.text ?? '';
}
