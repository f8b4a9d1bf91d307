/** Compares the logs and snapshots that a server has left with its settings for directories, compression and purging. */

import { LogMessage } from '../../../src/base/log-message.ts';
import type { Checker } from '../../../src/checker/checker.ts';
import { Findings } from '../../../src/checker/report.ts';
import type { Goal } from '../../../src/harness/interfaces/result.ts';
import { injects } from '../../../src/harness/nemesis/faults.ts';
import type {
  Evidence,
  ServerSetup,
  StoredFile,
} from '../../../src/systems/zookeeper/facts/evidence.ts';
import { shownIn, snapshotsIn } from './answers.ts';

const NAME = 'production-files';

export const productionFiles: Checker<Evidence> = {
  name: NAME,
  promise:
    'a real server places, compresses and purges its files as its zoo.cfg says: read from the files',
  layer: 'disk',
  check(evidence) {
    const findings = new Findings();
    for (const setup of evidence.setups ?? []) {
      const report = (kind: string, problem: string | undefined): void => {
        if (problem !== undefined)
          findings.add({ kind, message: `server ${setup.node} ${problem}`, entries: [] });
      };
      for (const file of setup.stored) {
        findings.looked++;
        report('wrong-directory', directoryProblem(setup, file));
        report('wrong-compression', compressionProblem(setup, file));
      }
      report('wrong-purge', purgeProblem(setup, evidence));
    }
    return findings.looked === 0
      ? []
      : [findings.result(NAME, 'files', 'The files matched the settings')];
  },
};

const isCompressing = ({ settings }: ServerSetup): boolean =>
  settings.get('snapshot.compression.method') === 'gz';
const isPurging = ({ settings }: ServerSetup): boolean => settings.has('autopurge.purgeInterval');

const zxidsOf = ({ stored }: ServerSetup, wanted: StoredFile['kind']): bigint[] =>
  stored
    .filter(({ kind }) => kind === wanted)
    .map(({ zxid }) => zxid)
    .sort((one, other) => Number(one - other));

function directoryProblem({ settings }: ServerSetup, file: StoredFile): string | undefined {
  const key = file.kind === 'log' ? 'dataLogDir' : 'dataDir';
  if (file.directory === settings.get(key)) return undefined;
  return `wrote data/${file.path}, although ${key}=${settings.get(key)}`;
}

function compressionProblem(setup: ServerSetup, file: StoredFile): string | undefined {
  if (file.kind === 'log' || file.isCompressed === isCompressing(setup)) return undefined;
  return file.isCompressed
    ? `compressed ${file.path}, although snapshot.compression.method is not set`
    : `did not compress ${file.path}, although snapshot.compression.method=gz`;
}

/** A server purges at each start. So the files that are older than its last start show the result. */
function purgeProblem(setup: ServerSetup, evidence: Evidence): string | undefined {
  const lines = (evidence.reports ?? []).filter(({ node }) => node === setup.node);
  const start = lines.findLastIndex(({ message }) => message === LogMessage.recovered);
  if (!isPurging(setup) || start < 0) return undefined;
  const startZxid = BigInt(`${lines[start]?.fields.zxid}`);
  const retained = Number(setup.settings.get('autopurge.snapRetainCount'));
  const setting = `although autopurge.snapRetainCount=${retained}`;
  const [snapshots, logs] = [zxidsOf(setup, 'snapshot'), zxidsOf(setup, 'log')];
  const kept = snapshots.filter((zxid) => zxid <= startZxid).length;
  const made = snapshotsIn(evidence).filter((zxid) => zxid <= startZxid).length;
  if (kept < Math.min(retained, made))
    return `kept only ${kept} snapshots at its last start, ${setting}`;
  const [oldest = 0n] = snapshots;
  if ((logs[0] ?? 0n) > oldest + 1n)
    return `removed a log that its snapshot 0x${oldest.toString(16)} needs`;
  // A purge works in the background, so the last one may be unfinished. That does not excuse a server that never ended one.
  const purge = lines.findLastIndex(({ message }) => message === LogMessage.purged);
  const isVisited = shownIn(evidence).some(({ server }) => server === setup.node);
  if (purge < 0 ? !isVisited : purge < start) return undefined;
  const older = snapshots.filter((zxid) => zxid < startZxid).length;
  if (older > retained) return `kept ${older} snapshots at its last start, ${setting}`;
  const needless = logs.filter((zxid) => zxid <= oldest).length - 1;
  return needless > 0 ? `kept ${needless} logs that none of its snapshots needs` : undefined;
}

/** The operator orders a snapshot on each server, and the end of its session then begins a new log. */
export function fileGoals(evidence: Evidence): Goal[] {
  const { setups = [], plan } = evidence;
  const onEach = (
    name: string,
    servers: readonly ServerSetup[],
    count: (setup: ServerSetup) => number,
  ): Goal[] =>
    servers.length === 0 ? [] : [{ name, isOwed: true, count: Math.min(...servers.map(count)) }];
  const isPurgePlanned =
    plan.clients.some(({ ops }) => ops.some(({ f }) => f === 'snapshot')) &&
    plan.faults.some(({ kind }) => injects(kind, 'kill', 'power-loss'));
  return [
    ...onEach(
      'each server wrote a log of preAllocSize into its dataLogDir',
      setups,
      preallocatedLogs,
    ),
    ...onEach(
      'each server compressed a snapshot with data',
      setups.filter(isCompressing),
      ({ stored }) => stored.filter(({ isCompressed, zxid }) => isCompressed && zxid > 0n).length,
    ),
    ...onEach(
      'a purge removed a snapshot that the operator had ordered',
      isPurgePlanned ? setups.filter(isPurging) : [],
      (setup) =>
        snapshotsIn(evidence).filter((zxid) => !zxidsOf(setup, 'snapshot').includes(zxid)).length,
    ),
  ];
}

function preallocatedLogs({ settings, stored }: ServerSetup): number {
  const dueBytes = 1024 * Number(settings.get('preAllocSize'));
  return stored.filter(
    ({ directory, sizeBytes }) =>
      directory === settings.get('dataLogDir') && sizeBytes === dueBytes,
  ).length;
}
