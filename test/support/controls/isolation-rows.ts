/**
 * The part of the third table of controls that is about isolation. Its programs are in test/systems/isolation.test.ts. Each run passes,
 * and leaves the files of the project unchanged. A row has:
 *
 *   members     those of the system, as source text
 *   operations  those of the workload, as source text. By default, one HTTP request
 *   prepare     a shell command that runs in the project first
 *   canIsolate  false if the host refuses namespaces
 *   reached     the requests that arrive at the mocks, as PROGRAM:TARGET
 *   expected    the pattern of the output
 */
const BLOCKED = /blocked connections to 127.0.0.1:9002, 192.0.2.7:9002, live.bank.example\./;
const NO_NOTE = /^(?!.*(blocked connection|the network was open))/s;

const allowedFor = (...programs) =>
  programs.flatMap((who) => [`${who}:allowed-loopback`, `${who}:allowed-name`]);

// In a copy, Umpire would replace the path in a variable, so the variable lacks its first slash.
const IN_PLACE = 'test -e vendor/a && test "$(pwd -P)" = "/$ORIGINAL" && exec node polite.mjs';

const MIGRATIONS = {
  command: `'node migrate.mjs && psql -c "CREATE TABLE pets ()"'`,
  function:
    "async ({ url }) => { await intrude('function'); execFileSync('psql', [url, '-c', 'CREATE TABLE pets ()']); }",
};

export const isolationRows = [
  {
    title: 'a node keeps to the allowed addresses, and sees a read-only mount without a copy',
    world: 'process',
    prepare: 'mkdir vendor; mount -t tmpfs none vendor; touch vendor/a; mount -o remount,ro vendor',
    members: `command: '${IN_PLACE}', environment: { ORIGINAL: import.meta.dirname.slice(1) }`,
    reached: allowedFor('node'),
    expected: NO_NOTE,
  },
  {
    title: 'nodes, services and client programs intrude in the process world',
    world: 'process',
    members: `command: 'node node.mjs', client: { command: ['node', 'client.mjs'] }, uses: {
      bank: service({ program: ({ port }) => ({ command: ['node', 'service.mjs'], cwd: import.meta.dirname, environment: { PORT: String(port) } }) }),
    }`,
    operations: "draw: () => ({ f: 'touch' })",
    reached: allowedFor('client', 'node', 'service'),
    expected: BLOCKED,
  },
  {
    title: 'nodes intrude in the namespace world',
    world: 'namespace',
    members: "command: 'node node.mjs'",
    reached: allowedFor('node'),
    expected: BLOCKED,
  },
  {
    title: 'a simulated node intrudes, and cannot use the allowed addresses either',
    world: 'simulation',
    members: "command: 'node caller.mjs'",
    reached: [''],
    expected:
      /to 127.0.0.1:9001, 127.0.0.1:9002, 192.0.2.7:9002, live.bank.example, sandbox.bank.example\. .*--world process/,
  },
  ...Object.entries(MIGRATIONS).map(([who, migrate]) => ({
    title: `a ${who} intrudes while it migrates before a simulation`,
    world: 'simulation',
    members: `command: 'node quiet.mjs', uses: { db: postgres({ migrate: ${migrate} }) }`,
    reached: allowedFor(who),
    expected: BLOCKED,
  })),
  {
    title: 'without namespaces, the copy has no .env file, and the verdict names the open network',
    world: 'process',
    members: "command: 'node node.mjs'",
    canIsolate: false,
    reached: ['address', 'allowed-loopback', 'allowed-name', 'loopback', 'socket'].map(
      (target) => `node-without-env:${target}`,
    ),
    expected: /the network was open.*denied/,
  },
];
