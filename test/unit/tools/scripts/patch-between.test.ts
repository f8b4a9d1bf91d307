import { expect, test } from 'vitest';
import { applyPatches } from '../../../../src/build/bundle.ts';
import { patchBetween } from '../../../../tools/scripts/patch-between.ts';

const before = 'if (a) {\n  go();\n}\nif (b) {\n  go();\n}\nend();';

test.each([
  ['a line changed', before.replace('if (b)', 'if (c)'), 'if (b) {'],
  [
    'a repeated line changed',
    before.replace(/go\(\);\n}\nend/, 'stop();\n}\nend'),
    'if (b) {\n  go();',
  ],
  ['a line added', before.replace('end', 'more();\nend'), 'go();\n}'],
  ['a line removed', before.replace('if (b) {\n', ''), 'if (b) {'],
  ['the first line removed', before.replace('if (a) {\n', ''), 'if (a) {'],
  ['the last line removed', before.replace('\nend();', ''), 'end();'],
  ['all changed', 'other', before],
])('%s', (_, after, found) => {
  const patch = patchBetween(before, after);
  expect(patch.find).toContain(found);
  expect(applyPatches(before, [{ file: '', ...patch }])).toBe(after);
});
