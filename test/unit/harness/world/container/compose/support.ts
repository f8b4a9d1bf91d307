import { expect } from 'vitest';
import { composeSystem } from '../../../../../../src/harness/world/container/compose/compose-system.ts';
import { projectFile } from '../../../../../../src/harness/world/container/compose/project-file.ts';

export const PROJECT = {
  name: 'run',
  labels: { run: '1' },
  toolsImage: 'tools',
  toolsPlatform: 'linux/arm64',
  directory: '/run',
  copies: '/run/copies',
};

/** A file with the services `node` and `other`, and this value at a path with dots. */
export function fileWith(path, value, more = {}) {
  const node = { expose: [1], image: 'node', build: { context: '/none' } };
  const file = { name: 'shop', services: { node, other: { image: 'other', ...more } } };
  const names = path.split('.');
  const last = names.pop();
  let part = file;
  for (const name of names) {
    part[name] ??= {};
    part = part[name];
  }
  part[last] = value;
  return file;
}

export const systemOf = (file, folder = '/project', taken = []) =>
  composeSystem(`${folder}/compose.yaml`, file, ['node'], {}, taken);

export const runFileOf = (system) => projectFile(system, PROJECT);

export const CONSENT = { labels: { 'umpire.host-access': 'allow' } };
export const LACKS_CONSENT = expect.objectContaining({
  advice: expect.stringContaining('umpire.host-access: allow'),
});
