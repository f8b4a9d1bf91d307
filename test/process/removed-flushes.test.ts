/** Removes each flush of the server in turn. A real power loss must show it, unless `unnoticed` says why these scenes cannot. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { bundleServer, type SourcePatch } from '../../src/build/bundle.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { cannotMount } from '../support/disk/disks.ts';
import { Stage, scenes } from '../support/disk/flush-scenes.ts';
import { isLarge, sized } from '../support/setup/size.ts';

const FLUSH =
  /yield\* flush(?:File|Directory)\(.*\)|(?:yield\*? |requests\.push).*kind: 'flush[^;]*|await [\w.#]*handle\.(?:data)?sync\(\)|\bf(?:data)?syncSync\(\w+\)|constants\.O_DSYNC/g;

const WITNESS =
  'the next witness or sessionIds file flushes the same directory before the server rests';
const EITHER = 'a rename is atomic, so the flush of either of its directories makes it durable';
const AFTER_KILL = 'it needs a kill during a repair, as in storage-search.test.ts';
const unnoticed: Readonly<Record<string, string>> = {
  'damaged-directory.ts 1: yield* flushDirectory(directories.log)': AFTER_KILL,
  'recovery.ts 1: yield* flushDirectory(directories.log)': AFTER_KILL,
  'recovery.ts 5: yield* flushDirectory(directories.data)': WITNESS,
  'snapshots.ts 3: yield* flushDirectory(data)': WITNESS,
  'truncation.ts 1: yield* flushFile(file.path)': 'the recovery that follows flushes the same log',
  'set-aside.ts 1: yield* flushDirectory(to)': EITHER,
  'set-aside.ts 2: yield* flushDirectory(from)': EITHER,
  'snapshots.ts 1: yield* flushFile(path)':
    'it only bounds the unflushed bytes of a large snapshot, which is flushed at its end',
};

/** By the file, the number of the flush in it, and its text. */
function removals(): (readonly [string, SourcePatch])[] {
  const names = readdirSync(join(projectRoot, 'src/server'), { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => /^(core|runtime)\/.*\.ts$/.test(name))
    .sort()
    .flatMap((name) => {
      const file = `src/server/${name}`;
      const find = readFileSync(join(projectRoot, file), 'utf8');
      return [...find.matchAll(FLUSH)].map(({ 0: text, index }, count) => {
        const replacement = `${find.slice(0, index)}0${find.slice(index + text.length)}`;
        return [`${basename(name)} ${count + 1}: ${text}`, { file, find, replacement }] as const;
      });
    });
}

describe.skipIf(cannotMount)('a real power loss', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-flushes-'));
  const correct = join(folder, 'correct.mjs');
  const stage = new Stage(folder);
  beforeAll(async () => stage.open(await bundleServer({ outputFile: correct })));
  afterAll(async () => {
    await stage.close();
    rmSync(folder, { recursive: true });
  });

  test.each(scenes)('takes nothing from the correct server: $name', async (scene) => {
    expect(await stage.play(scene, correct)).toEqual([]);
  });

  // A removal that no scene notices plays them all, which takes longest.
  const quick = removals().filter(([name]) => !(name in unnoticed));

  // The last four are the system calls: O_DSYNC, fdatasync and two calls of fsync.
  test.each(sized(quick.slice(-4), removals()))('without %s', async (name, patch) => {
    const program = await bundleServer({
      patches: [patch],
      outputFile: join(folder, 'patched.mjs'),
    });
    let finding: string | undefined;
    for (const scene of scenes) {
      const changed = await stage.play(scene, program);
      if (changed.length === 0) continue;
      finding = `noticed in "${scene.name}": ${changed.slice(0, 3).join(', ')}`;
      break;
    }
    if (isLarge) console.log(`${name}: ${finding ?? `not noticed: ${unnoticed[name]}`}`);
    expect(finding ?? unnoticed[name]).toBeDefined();
  });
});

test('each excuse names a flush that the server still has', () => {
  expect(removals().map(([name]) => name)).toEqual(expect.arrayContaining(Object.keys(unnoticed)));
});
