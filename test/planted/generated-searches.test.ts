/** The searches of generated programs, recipes, elections and the runtime find bugs, so none of them passes for nothing. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { createServer } from '../../src/api/server.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { generatedSlice } from '../../src/main-job/list/searched.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { simulatorWith, workloads } from '../support/planted/patched-engine.ts';
import { outsidePromises } from '../support/setup/outside-promises.ts';

const draw = { seed: '1', world: 'simulation', workloads };
const plan = generatedSlice({ nemesis: usualFaults }, draw).planAt(0);
const ofZoo = (id) => patchesOf(zooEntries([id]));
const inFile = (file) => (find, replacement) => [{ file: `src/${file}.ts`, find, replacement }];
const inFiles = inFile('server/runtime/disk/files');
const inSocketDriver = inFile('program/socket-driver');
const inElector = inFile('client/active-standby');
const inElection = inFile('server/core/zab/election/fast-leader-election');
async function searched(patches, search, seed = plan.seed) {
  const run = () => simulatorWith(patches)({ ...plan, seed, search }, true);
  return (await outsidePromises(run)).history[0].value;
}

/** Only the last test looks at a shrunk program. */
const unshrunk = inFile('systems/zookeeper/program-search/search')(
  'candidates = arbitrary.shrink(smallest, failing.context);',
  'return smallest;',
);

/** The first case of each seed fails, which saves time. */
const seeds = {
  'a gap is hidden from a watch': '9',
  'an identity is forgotten': '4',
  'a cancelled timer stays': '22',
  'a moved timer stays': '1',
  'a counter of packets stands still': '1',
  'a server that has ended keeps its timers': '14',
  'a closed client keeps its process alive': '1',
  'a proven caller loses its first message': '4',
  'a block of ids is one too long': '1',
  'an elector fences nobody': '27',
  'an elector keeps its listeners': '5',
  'a vote keeps its old epoch': '6',
  'a leader that has rebooted counts old votes': '41',
  'a start needs a second election': '18',
  'a lost leader is waited for': '1',
  'a failed rename drops the unflushed changes of its target': '95',
  'a file stays open at a stop': '1',
  'a file stays open if its size cannot be read': '906',
  'a failed accept counts as a closed port': '204',
  'bytes drain after the close': '13',
};

/** Each row has a bug, its search, its patch, and a part of the failure. */
const planted = [
  [
    'setAcl compares the version of the data',
    'programs',
    ofZoo('setacl-compares-data-version'),
    'but the plain tree answers BadVersion',
  ],
  [
    'a gap is hidden from a watch',
    'programs',
    ofZoo('gap-hidden-from-recursive-watch'),
    'did not get eventsMissed',
  ],
  [
    'an identity is forgotten',
    'runtime/programs',
    ofZoo('accepted-identity-forgotten'),
    'Client a',
  ],
  [
    'a cancelled timer stays',
    'runtime/timers',
    inFile('server/runtime/timers')(
      'cancel(timer: string): void {',
      'cancel() {}\nunused(timer) {',
    ),
    'although it was not set',
  ],
  [
    'a moved timer stays',
    'client/timers',
    inSocketDriver('void {\n    clearTimeout(this.#timers.get(timer));', 'void {'),
    'The timer',
  ],
  [
    'a counter of packets stands still',
    'programs',
    inFile('server/core/clients/client-table')('this.#metrics.counts.packetsSent++;', ''),
    'as packets_sent',
  ],
  [
    'a server that has ended keeps its timers',
    'runtime/programs',
    inFile('server/runtime/driver')('this.#timers.stop();', ''),
    'has left a timer',
  ],
  [
    'a closed client keeps its process alive',
    'programs',
    inSocketDriver(
      "LINGER_MS);\n    socket.on('close', () => clearTimeout(linger));",
      '10 * LINGER_MS);',
    ),
    'A closed client has left a timer',
  ],
  [
    'a proven caller loses its first message',
    'runtime/programs',
    inFile('server/runtime/net/peer-auth')('problem === undefined && isElection', 'false'),
    'never ended',
  ],
  [
    'a block of ids is one too long',
    'client/recipes',
    inFile('client/ids')('this.#last = last;', 'this.#last = last + 1;'),
    'which was given before',
  ],
  [
    'an elector fences nobody',
    'client/recipes',
    inElector('earlier !== undefined', 'false'),
    'is not fenced',
  ],
  [
    'an elector keeps its listeners',
    'client/recipes',
    inElector("client.off('disconnected', disconnected);", ''),
    'still listens',
  ],
  [
    'a vote keeps its old epoch',
    'election',
    inElection('this.#committed = { ...this.#committed, peerEpoch: epoch };', ''),
    'in epoch 1, but it is',
  ],
  [
    'a leader that has rebooted counts old votes',
    'election',
    ofZoo('restarted-leader-leads-again'),
    'by votes from before its start',
  ],
  [
    'a start needs a second election',
    'programs',
    ofZoo('votes-of-own-round-set-aside'),
    'reports 2 elections',
  ],
  [
    'a lost leader is waited for',
    'election',
    inElection('sid !== this.#lostLeader ||', 'true ||'),
    'should have taken 0 to',
  ],
];

/** These bugs were not planted: the searches found them. */
const regressions = [
  [
    'a failed rename drops the unflushed changes of its target',
    'runtime/files',
    inFiles('old?.isClean === false && old.failure === undefined', 'false'),
    'a power loss would leave other bytes',
  ],
  [
    'a file stays open at a stop',
    'runtime/files',
    inFiles('this.#underWay.size + this.#open.size > 0', 'this.#underWay.size > 0'),
    'has left a file open',
  ],
  [
    'a file stays open if its size cannot be read',
    'runtime/files',
    inFiles('await handle.close().catch(() => {});\n      throw error;', 'throw error;'),
    'has left a file open',
  ],
  [
    'a failed accept counts as a closed port',
    'runtime/sockets',
    inFile('server/runtime/net/sockets')("error.syscall === 'accept'", 'false'),
    'listen-failed for a port that was open',
  ],
  [
    'bytes drain after the close',
    'client/sockets',
    inSocketDriver('error || !this.#sockets.has(connection)', 'error'),
    'bytes-drained for a connection that was closed',
  ],
];

test.each([...planted, ...regressions])(
  'if %s, a case of %s fails that passes otherwise',
  async (bug, name, patches, sentence) => {
    const { failure, path } = await searched(
      [...patches, ...unshrunk],
      { name, cases: 2000 },
      seeds[bug],
    );
    expect(failure).toContain(sentence);
    expect((await searched([], { name, path })).failure).toBeUndefined();
  },
);

/** The search found these bugs too. They change the messages, so a path does not fit the unchanged code. */
test.each([
  [
    'while it takes the lock',
    inElector('take), { signal });', 'take), { signal: this.#signal });'),
  ],
  ['during its attempt to become active', inElector('lost.signal.throwIfAborted();', '')],
])('an elector must report a connection that is lost %s', async (_, bug) => {
  const onlyFailover = inFile('systems/zookeeper/recipe-search/search')(
    '...Object.entries(uses),',
    '',
  );
  const name = 'client/recipes';
  const { failure, cases } = await searched([...onlyFailover, ...bug], { name, cases: 2000 });
  expect(failure).toContain('did not become neutral');
  expect((await searched(onlyFailover, { name, cases })).failure).toBeUndefined();
});

test('a failing program is shrunk to a few calls, which Node.js can run', async () => {
  const bug = ofZoo('fired-watch-takes-other-kind');
  const { story, path } = await searched(bug, { name: 'programs', cases: 2000 });
  expect((await searched(bug, { name: 'programs', path })).story).toEqual(story);
  expect(story.filter((line) => line.includes('.then(')).length).toBeLessThanOrEqual(7);
  const server = await createServer({ port: 0 });
  onTestFinished(() => server.close());
  const code = story
    .join('\n')
    .replaceAll(/connect\('[a-z,]+/g, `connect('${server.connectString}`)
    .replace('umpire/client', `${projectRoot}/src/api/client.ts`);
  const args = ['--input-type=module', '--eval', code];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: projectRoot });
  expect(stdout).toContain('nodeChildrenChanged');
});
