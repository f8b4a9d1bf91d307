import { expect, test } from 'vitest';
import { prngStream } from '../../../../../src/base/prng.ts';
import { CrashPoints } from '../../../../../src/harness/world/simulation/crash-points.ts';
import { SimulatedDisk } from '../../../../../src/harness/world/simulation/disk.ts';
import { EventQueue } from '../../../../../src/harness/world/simulation/event-queue.ts';
import { tryStart } from '../../../../../src/harness/world/simulation/trial-start.ts';

const bytesOf = (text) => new TextEncoder().encode(text);
const textsOf = (files) =>
  Object.fromEntries([...files].map(([name, bytes]) => [name, new TextDecoder().decode(bytes)]));

/** Carries the requests out on a disk that has the durable files `a` and `b`. */
function perform(listen, requests) {
  const queue = new EventQueue();
  const disk = new SimulatedDisk({
    queue,
    prng: prngStream('1', 'disk'),
    flushLatencyUs: [1, 1],
    chances: { lostPerMille: 0, tornPerMille: 0 },
    onChange: listen(queue),
  });
  disk.replaceFiles('/data', new Map(['a', 'b'].map((name) => [name, bytesOf('old')])));
  for (const request of requests) {
    disk.request(1, request, () => {});
    while (queue.size > 0) queue.take()?.();
  }
}

const draft = [
  { kind: 'create', path: '/data/a.tmp' },
  { kind: 'append', path: '/data/a.tmp', bytes: bytesOf('new') },
];
const flush = { kind: 'flush', path: '/data/a.tmp' };
const rename = { kind: 'rename', path: '/data/a.tmp', to: '/data/a' };
const remove = { kind: 'unlink', path: '/data/b' };

test.each([
  ['a rename before the flush', [...draft, rename], { a: '', b: 'old' }],
  ['a rename after the flush', [...draft, flush, rename], { a: 'new', b: 'old' }],
  ['a removal after an unflushed rename', [...draft, flush, rename, remove], { a: 'old' }],
  [
    'a removal after a flushed rename',
    [...draft, flush, rename, { kind: 'flush-directory', path: '/data' }, remove],
    { a: 'new' },
  ],
  ['a cut', [{ kind: 'truncate', path: '/data/a', sizeBytes: 1 }], { a: 'o', b: 'old' }],
  ['a file that is written in place', [{ kind: 'create', path: '/data/a' }], { a: '', b: 'old' }],
])('only the last change survives at a crash point: %s', (_, requests, expected) => {
  let left = {};
  const listen = () => (_request, filesBelow) => {
    left = textsOf(filesBelow('/data'));
  };
  perform(listen, requests);
  expect(left).toEqual(expected);
});

/** A node that ends unless it has the file `b`. */
const core = {
  step(event, effects) {
    if (event.type === 'started')
      effects.push({ type: 'file', operation: 1, request: { kind: 'open', path: '/data/b' } });
    else if (event.result.ok) effects.push({ type: 'log', level: 'warn', message: 'found' });
    else effects.push({ type: 'halt', code: 1, reason: 'b is missing' });
  },
};

function pointsOf(requests, prepare = () => ({ core, seed: '1', wallMs: 0 })) {
  let points: CrashPoints | undefined;
  perform((queue) => {
    points = new CrashPoints(queue, '/data');
    return points.watch(7, prepare);
  }, requests);
  return points.tried;
}

test('a frequent change is sampled, and a rare one after it is still tried', () => {
  const often = Array.from({ length: 10 }, () => [...draft, flush, rename]).flat();
  const renamed = { change: 'renaming /data/a.tmp to /data/a', warnings: ['found'] };
  expect(pointsOf([...often, remove])).toMatchObject([
    renamed,
    renamed,
    { node: 7, change: 'removing /data/b', exit: 'b is missing' },
  ]);
});

test('a node that need not start is not tried', () => {
  expect(pointsOf([remove], () => undefined)).toEqual([]);
});

test.each([
  ['throws', () => expect.fail('broken'), 'broken'],
  ['never rests', (_, effects) => effects.push({ type: 'await-turn' }), 'its start did not end'],
])('a core that %s does not start', (_, step, exit) => {
  const trial = { core: { step }, seed: '1', wallMs: 0, root: '/data', files: new Map() };
  expect(tryStart(trial).exit).toBe(exit);
});
