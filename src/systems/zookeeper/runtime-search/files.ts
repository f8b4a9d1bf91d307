/** One case of the search of the runtime's files: a core makes requests for a few files, one after another or many at once. */
import type { FileOperationId, FileRequest } from '../../../base/file.ts';
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import type { Directory } from '../../../harness/world/disk/inode.ts';
import { HOME } from '../../../harness/world/programs/file-paths.ts';
import { isError } from '../../../harness/world/programs/odd-results.ts';
import { PlainFiles, requestText } from './plain-files.ts';
import { patternOf, Rig } from './rig.ts';

const DIRECTORY = `${HOME}/data/files`;
const CALLS = [
  'open',
  'fstat',
  'read',
  'write',
  'ftruncate',
  'fdatasync',
  'fsync',
  'close',
  'rename',
  'unlink',
  'scandir',
  'cpu time',
] as const;
/** They lie on both sides of the sizes at which the runtime takes another way. */
const SIZES = [100, 100, 1, 5000, 32 * 1024, 32 * 1024 + 1, 70_000];
const LARGE_BYTES = 1_200_000;
/** More than the runtime keeps open. */
const MANY_FILES = 20;

const pathsOf = (request: FileRequest): readonly string[] =>
  request.kind === 'rename' ? [request.path, request.to] : [request.path];

/** Each returns the requests of one step. They are those of a log, a snapshot and a recovery, and single ones. */
function stepsOf(choices: Choices): readonly ((path: string) => FileRequest[])[] {
  let writes = 0;
  const bytes = (sizeBytes = choices.pick(SIZES)): Uint8Array => patternOf(++writes, 0, sizeBytes);
  const offset = (): number => choices.pick([0, 50, 100, 5000, 200_000]);
  const inTurn = (sizeBytes: number, each: (offset: number) => FileRequest[]): FileRequest[] =>
    Array.from({ length: choices.pick([2, 3, 5]) }, (_, index) => each(index * sizeBytes)).flat();
  return [
    (path) => [{ kind: 'append', path, bytes: bytes() }],
    (path) => [{ kind: 'flush', path }],
    (path) =>
      inTurn(0, () => [
        { kind: 'append', path, bytes: bytes() },
        { kind: 'flush', path },
      ]),
    (path) => [{ kind: 'write-at', path, offset: offset(), bytes: bytes() }],
    (path) => {
      const sizeBytes = choices.pick(SIZES);
      return [
        { kind: 'write-at', path, offset: choices.pick([100_000, 400_000]), bytes: bytes(1) },
        { kind: 'flush', path },
        ...inTurn(sizeBytes, (at) => [
          { kind: 'write-at', path, offset: at, bytes: bytes(sizeBytes) },
          { kind: 'flush', path },
        ]),
      ];
    },
    (path) => [{ kind: 'read', path, offset: offset(), sizeBytes: choices.pick(SIZES) }],
    (path) => {
      const sizeBytes = choices.pick([40, 40, 3000, 3000, LARGE_BYTES / 4]);
      const large: FileRequest[] =
        sizeBytes > 3000
          ? [
              { kind: 'append', path, bytes: bytes(LARGE_BYTES) },
              { kind: 'flush', path },
            ]
          : [];
      return [
        ...large,
        ...inTurn(sizeBytes, (at) => [{ kind: 'read', path, offset: at, sizeBytes }]),
      ];
    },
    (path) => [{ kind: 'truncate', path, sizeBytes: offset() }],
    (path) => [{ kind: 'open', path }],
    (path) => [{ kind: choices.pick(['create', 'create', 'unlink']), path }],
    (path) => [{ kind: 'rename', path, to: `${DIRECTORY}/${choices.pick(['b', 'a'])}` }],
    () => [{ kind: choices.pick(['flush-directory', 'list']), path: DIRECTORY }],
    (path) =>
      choices.chance(300)
        ? Array.from({ length: MANY_FILES }, (_, index) => ({
            kind: 'create',
            path: `${path}${index}`,
          }))
        : [],
  ];
}

export function filesCase(choices: Choices): void {
  const rig = new Rig(
    choices,
    'server',
    choices.chance(300) ? CALLS : ['read', 'write', 'scandir', 'cpu time'],
  );
  const { files } = rig.computer;
  const plain = new PlainFiles(() => files.get(files.locate(DIRECTORY)) as Directory);
  const open = new Map<FileOperationId, FileRequest>();
  let count = 0;
  rig.onEvent = (event) => {
    if (event.type !== 'file-completed') return;
    const request = open.get(event.operation);
    demand(request !== undefined, 'A request was completed twice.');
    const earlier = [...open.values()].find((one) =>
      pathsOf(one).some((path) => pathsOf(request).includes(path)),
    );
    demand(
      earlier === request,
      `The ${requestText(request)} overtook an earlier request for its file.`,
    );
    open.delete(event.operation);
    if (!event.result.ok) rig.note(`the ${requestText(request)} fails with ${event.result.error}`);
    plain.completed(
      request,
      event.result,
      [...open.values()],
      rig.odd.map(([, result]) => result).filter(isError),
    );
  };
  const completion = (): Promise<void> =>
    rig.until(
      () => open.size === 0,
      5000,
      () => `The ${requestText([...open.values()][0] as FileRequest)} never completed.`,
    );

  async function ask(request: FileRequest, isAwaited: boolean): Promise<void> {
    // The order holds only within one file.
    if (request.path === DIRECTORY) await completion();
    const operation = ++count as FileOperationId;
    open.set(operation, request);
    rig.note(`the core asks for the ${requestText(request)}`);
    rig.act(() => [{ type: 'file', operation, request }]);
    if (isAwaited || request.path === DIRECTORY) await completion();
  }

  rig.run(async () => {
    const steps = stepsOf(choices);
    await ask({ kind: 'list', path: DIRECTORY }, true);
    for (const name of ['a', 'b'])
      await ask({ kind: 'create', path: `${DIRECTORY}/${name}` }, false);
    while (choices.chance(920)) {
      const pace = choices.pick(['waits', 'hurries', 'mixes']);
      for (const request of choices.pick(steps)(`${DIRECTORY}/${choices.pick(['a', 'a', 'b'])}`)) {
        await ask(request, pace === 'waits');
        if (pace === 'mixes') await rig.site.pause(choices.pick([0.2, 3]));
      }
    }
    // Otherwise the driver stops while requests are under way.
    if (choices.chance(800)) await completion();
  });
}
