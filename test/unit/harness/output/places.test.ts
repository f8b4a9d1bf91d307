import { expect, test } from 'vitest';
import { projectRoot } from '../../../../src/build/installation.ts';
import { describeUnhandled, placesIn } from '../../../../src/harness/output/places.ts';

test('the innermost place comes first, without those of Node.js and of Umpire', () => {
  const stack = [
    'Error: it broke at noon:12',
    '    at readFileSync (node:fs:448:20)',
    `    at open (${projectRoot}/src/harness/world/programs/fs.ts:7:1)`,
    '    at async start (file:///my%20app/a.mjs:3:9)',
    '    at /app/b.cjs:5:1 {',
  ];
  expect(placesIn(stack)).toEqual([
    { file: '/my app/a.mjs', line: 3 },
    { file: '/app/b.cjs', line: 5 },
  ]);
  const python = ['  File "/a.py", line 9, in main', '    go()', '  File "/b.py", line 2, in go'];
  expect(placesIn(python).map(({ file }) => file)).toEqual(['/b.py', '/a.py']);
});

const [OWN, USER, NODE] = [`${projectRoot}/src/harness/a.ts`, 'file:///app/test.mjs', 'node:net'];

test.each([
  [[NODE, USER], /^the client does not handle an error/],
  [[NODE, OWN], /^Umpire's own code/],
  [['/app/node_modules/docker-modem/lib/modem.js'], /^Umpire's own code/],
  [[NODE], /does not show whose it is/],
  [[OWN, USER], /does not show whose it is/],
])('an unhandled error in %j is described as %s', (files, text) => {
  const stack = ['Error: no', ...files.map((file) => `    at f (${file}:1:2)`)].join('\n');
  expect(describeUnhandled(Object.assign(new Error('no'), { stack }))).toMatch(text);
});
