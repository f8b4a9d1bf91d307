import { expect, test } from 'vitest';
import { lastWordOf } from '../../../../src/harness/output/last-words.ts';
import { placesIn } from '../../../../src/harness/output/places.ts';
import { tracebacksIn } from '../../../../src/harness/output/python-traceback.ts';

const traceback = (file: string, exception: string): string[] => [
  'Traceback (most recent call last):',
  ...Array.from({ length: 10 }, () => ['  File "/lib.py", line 1, in run', '    error()']).flat(),
  `  File "${file}", line 7, in sell`,
  '    raise error',
  '    ^^^^^^^^^^^',
  ...exception.split('\n'),
];
const OWN = traceback('/shop.py', 'shop.OutOfStock: none left\nDETAIL: seat 3');
const GROUP = [
  '  + Exception Group Traceback (most recent call last):',
  '  |   File "/main.py", line 2, in main',
  '  |     async with asyncio.TaskGroup() as group:',
  '  | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)',
  '  +-+---------------- 1 ----------------',
  ...OWN.map((line) => `    | ${line}`),
  '    +------------------------------------',
];
const HALT = traceback('/arbiter.py', "gunicorn.errors.HaltServer: <HaltServer 'Worker failed' 3>");

test.each([
  ['with any name', OWN],
  ['after its cause', [...traceback('/a.py', 'KeyError: 1'), '', 'During handling…', '', ...OWN]],
  ['in a group', GROUP],
  ['under gunicorn', [...OWN, ...HALT, ...HALT]],
  ['under uvicorn', [...OWN, '', 'ERROR:    Application startup failed. Exiting.']],
])('an exception %s is the reason of an exit', (_, lines) => {
  expect(lastWordOf(lines, 12)).toBe('shop.OutOfStock: none left');
});

test('each exception of a group has its own frames', () => {
  const innermost = tracebacksIn(GROUP).map(({ frames }) => placesIn(frames)[0]?.file);
  expect(innermost).toEqual(['/main.py', '/shop.py']);
});

test('a printed stack without an exception is no traceback', () => {
  expect(tracebacksIn(['  File "/a.py", line 1, in f', '    g()', 'serving on 80'])).toEqual([]);
});
