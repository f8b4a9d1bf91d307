/**
 * `npm run large`: very many sessions lose their leader, and very many nodes go through a restart, a snapshot and the
 * synchronization of a new server. Apache ZooKeeper and this server do the same, one after the other. Prints a table in Markdown,
 * and exits with 1 if anything was lost.
 */
import { availableParallelism, cpus, loadavg, totalmem } from 'node:os';
import { parseArgs } from 'node:util';
import { messageOf } from '../../../src/base/thrown.ts';
import { bundleOnce } from '../../../src/harness/support/bundles.ts';
import { apacheMissing } from '../../../test/support/real-servers/apache.ts';
import { measureNodes, type NodeFigures } from './nodes.ts';
import type { Kind } from './servers.ts';
import { measureSessions, type SessionFigures } from './sessions.ts';

const { values } = parseArgs({
  options: {
    sessions: { type: 'string', default: '10000' },
    nodes: { type: 'string', default: '1000000' },
    server: { type: 'string', multiple: true, default: ['apache', 'umpire'] },
  },
});
const [sessionCount, nodeCount] = [Number(values.sessions), Number(values.nodes)];
const isKind = (name: string): name is Kind => name === 'apache' || name === 'umpire';
const kinds = values.server.filter(isKind);
const isCount = (count: number): boolean => Number.isSafeInteger(count) && count >= 0;
if (!isCount(sessionCount) || !isCount(nodeCount) || kinds.length < values.server.length) {
  console.error(
    '--sessions and --nodes need a whole number (0 leaves the part out), and --server apache or umpire',
  );
  process.exit(64);
}

/** Files that are open beside the connections of the sessions, in a server or in this process. */
const OTHER_FILES = 200;
const { userLimits } = process.report.getReport() as {
  readonly userLimits: { readonly open_files: { readonly hard: number | 'unlimited' } };
};
const fileLimit = userLimits.open_files.hard;
if (process.platform !== 'linux') {
  console.error('npm run large reads the memory of the servers from /proc, and so it needs Linux');
  process.exit(1);
}
if (fileLimit !== 'unlimited' && fileLimit < sessionCount + OTHER_FILES) {
  console.error(
    `a process may open ${fileLimit} files here, which is too few for ${sessionCount} sessions: ` +
      `raise the limit (ulimit -Hn), or use --sessions ${Math.max(0, fileLimit - OTHER_FILES)}`,
  );
  process.exit(1);
}

const names = { apache: 'Apache ZooKeeper', umpire: 'this server' };
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(0)} MB`;
const grouped = (count: number): string => count.toLocaleString('en');

type Row<T> = readonly [title: string, value: (figures: T) => string];

const sessionRows: readonly Row<SessionFigures>[] = [
  ['lost sessions, ephemeral nodes or watches', ({ lost }) => sumOf(lost)],
  ['all sessions are open', ({ openMs }) => seconds(openMs)],
  ['from the kill to the first write', ({ firstWriteMs }) => seconds(firstWriteMs)],
  ['from the kill until each session has written', ({ allWrittenMs }) => seconds(allWrittenMs)],
  ['all sessions are closed', ({ closeMs }) => seconds(closeMs)],
  ['memory of the three servers', ({ peakBytes }) => megabytes(peakBytes)],
];
const nodeRows: readonly Row<NodeFigures>[] = [
  ['lost nodes', ({ lost }) => sumOf(lost)],
  ['all nodes are written', ({ writeMs }) => seconds(writeMs)],
  ['size of the snapshot', ({ snapshotBytes }) => megabytes(snapshotBytes)],
  ['from the start to the first answer', ({ restartMs }) => seconds(restartMs)],
  ['all nodes are read', ({ readMs }) => seconds(readMs)],
  ['from the start of an observer to its first answer', ({ syncMs }) => seconds(syncMs)],
  ['memory while the nodes are written', ({ peakBytes }) => megabytes(peakBytes.written)],
  ['memory after the restart', ({ peakBytes }) => megabytes(peakBytes.restarted)],
  ['memory of the observer', ({ peakBytes }) => megabytes(peakBytes.observer)],
];

function sumOf(lost: Readonly<Record<string, number>>): string {
  return grouped(Object.values(lost).reduce((sum, count) => sum + count, 0));
}

/** The rows of one experiment, with a column for each kind of server. */
async function compare<T extends { readonly lost: Readonly<Record<string, number>> }>(
  title: string,
  rows: readonly Row<T>[],
  measure: (kind: Kind, report: (step: string) => void) => Promise<T>,
): Promise<string[]> {
  const columns: (T | undefined)[] = [];
  for (const kind of measured) {
    const report = (step: string): void => console.error(`${names[kind]}: ${step}`);
    const figures = await measure(kind, report).catch((error: unknown) => {
      console.error(`✕ ${names[kind]}: ${messageOf(error)}`);
      process.exitCode = 1;
      return undefined;
    });
    columns.push(figures);
    for (const [name, count] of Object.entries(figures?.lost ?? {})) {
      if (count === 0) continue;
      console.error(`✕ ${names[kind]}: ${grouped(count)} ${name} lost`);
      process.exitCode = 1;
    }
  }
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    line([`**${title}**`, ...columns.map(() => '')]),
    ...rows.map(([name, value]) =>
      line([
        name,
        ...columns.map((figures) => (figures === undefined ? 'failed' : value(figures))),
      ]),
    ),
  ];
}

// The files and processes of an ensemble are removed when this process exits.
process.once('SIGINT', () => process.exit(130));
process.once('SIGTERM', () => process.exit(143));

const missing = kinds.includes('apache') ? apacheMissing() : undefined;
if (missing !== undefined) console.error(`Apache ZooKeeper is left out: ${missing}`);
const measured = kinds.filter((kind) => kind !== 'apache' || missing === undefined);
const program = await bundleOnce({ name: 'server', entryPoint: 'src/server/main.ts' });
const lines = [
  `| | ${measured.map((kind) => names[kind]).join(' | ')} |`,
  `|---|${measured.map(() => '--:|').join('')}`,
];
const load = loadavg()[0]?.toFixed(1);
if (sessionCount > 0) {
  const title = `${grouped(sessionCount)} sessions, and the leader of three servers is killed`;
  lines.push(
    ...(await compare(title, sessionRows, (kind, report) =>
      measureSessions(kind, program, sessionCount, report),
    )),
  );
}
if (nodeCount > 0) {
  const title = `${grouped(nodeCount)} nodes of 100 bytes, and their server is killed`;
  lines.push(
    ...(await compare(title, nodeRows, (kind, report) =>
      measureNodes(kind, program, nodeCount, report),
    )),
  );
}
const memory = `${(totalmem() / 2 ** 30).toFixed(0)} GB`;
const processor = `${availableParallelism()} cores (${cpus()[0]?.model})`;
const today = new Date().toLocaleDateString('en-GB', { dateStyle: 'long' });
console.log(
  `${today}, ${processor}, ${memory}, Node.js ${process.version}, load ${load} at the start`,
);
console.log(`\n${lines.join('\n')}`);
