import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { describe, expect, it, onTestFinished } from 'vitest';
import { applyPatches } from '../../../../src/build/bundle.ts';
import { projectRoot } from '../../../../src/build/installation.ts';
import { checkersIn } from '../../../../src/harness/judge/judge.ts';
import { faultKinds } from '../../../../src/harness/nemesis/faults.ts';
import { HarnessError } from '../../../../src/harness/support/harness-error.ts';
import { search } from '../../../../src/systems/zookeeper/searches.ts';
import {
  aimedEntries,
  parseZooEntry,
  patchesOf,
  readZoo,
  type ZooEntry,
  zooEntries,
} from '../../../../src/systems/zookeeper/zoo.ts';
import { workloads } from '../../../../workloads/index.ts';
import { mixed } from '../../../../workloads/mixed/workload.ts';
import { production } from '../../../../workloads/production/workload.ts';

const zoo = readZoo();
const checkers = checkersIn([...workloads.values(), production, search]).map(({ name }) => name);

function changedFiles(entry: ZooEntry): Array<{ source: string; patched: string }> {
  const patches = patchesOf([entry]);
  return Array.from(new Set(patches.map(({ file }) => file)), (name) => {
    const source = readFileSync(join(projectRoot, name), 'utf8');
    const here = patches.filter(({ file }) => file === name);
    return { source, patched: applyPatches(source, here) };
  });
}

describe('zoo', () => {
  it('has the three canaries', () => {
    const canaries = [...zoo.values()].filter(({ isCanary }) => isCanary).map(({ id }) => id);
    expect(canaries).toEqual(
      expect.arrayContaining(['ack-before-flush', 'half-is-enough', 'lock-ignores-predecessor']),
    );
  });

  it.each([...zoo.values()])('$id fits the sources as they are', (entry) => {
    for (const { source, patched } of changedFiles(entry)) {
      expect(patched).not.toBe(source);
      // Throws if it does not parse.
      expect(transformSync(patched, { loader: 'ts' }).code).not.toBe('');
    }
    for (const name of entry.seenBy) expect(checkers).toContain(name);
  });

  // Such a bug would be found, but as a crash and not as what it describes.
  it('has no bug that names a variable which does not exist', () => {
    const cwd = mkdtempSync(join(tmpdir(), 'umpire-zoo-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    for (const entry of zoo.values()) {
      for (const [index, { patched }] of changedFiles(entry).entries()) {
        writeFileSync(join(cwd, `${entry.id}.${index}.ts`), patched);
      }
    }
    writeFileSync(join(cwd, '.oxlintrc.json'), '{ "env": { "builtin": true, "node": true } }');
    const oxlint = join(projectRoot, 'node_modules/oxlint/bin/oxlint');
    const command = [oxlint, '--allow=all', '--deny=no-undef'];
    const { status, stdout } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
    expect(status, stdout).toBe(0);
  });

  it.each(aimedEntries())('$id has a run that exists', ({ run }) => {
    expect([...workloads.keys(), mixed.name]).toContain(run.workload);
    for (const name of [...run.nemesis, ...(run.processNemesis ?? [])]) {
      expect([...faultKinds.keys()]).toContain(name);
    }
  });

  it('refuses a text that is missing or stands there twice', () => {
    const [entry] = zooEntries(['half-is-enough'], zoo);
    const patches = patchesOf([entry as NonNullable<typeof entry>]);
    const { find } = patches[0] as (typeof patches)[number];
    expect(() => applyPatches('nothing here', patches)).toThrow('is not in');
    expect(() => applyPatches(`${find}\n${find}`, patches)).toThrow('more than once');
  });

  it('refuses files that are not entries, and unknown names', () => {
    expect(() => parseZooEntry('{"id": "a"}', 'a.json')).toThrow(HarnessError);
    expect(() => parseZooEntry('{', 'a.json')).toThrow('is not JSON');
    expect(() => zooEntries(['nobody'], zoo)).toThrow('no zoo entry is called nobody');
  });
});
