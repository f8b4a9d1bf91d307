/** Only `npm run long` builds most of these mistakes. This test notices at once if a change of the server breaks one. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { applyPatches } from '../../../src/harness/bundle.ts';
import { projectRoot } from '../../../src/harness/installation.ts';
import { largeBugs } from '../../support/large-bugs.ts';
import { serverBugs } from '../../support/schedule-bugs.ts';

test.each(Object.entries({ ...serverBugs, ...largeBugs }))('%s fits the sources', (_, patches) => {
  for (const patch of [patches].flat()) {
    const source = readFileSync(join(projectRoot, patch.file), 'utf8');
    expect(applyPatches(source, [patch])).not.toBe(source);
  }
});
