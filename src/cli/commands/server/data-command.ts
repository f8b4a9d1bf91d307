/** `umpire server check` and `umpire server print`: look at the files of a server that does not start. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CommandError, UsageError } from '../../../jobs/summary/errors.ts';
import { hasQuorumWithout, salvageLine } from '../../../local/damage-advice.ts';
import { findServers } from '../../../local/local-servers.ts';
import { defaultConfig, type ServerConfig } from '../../../server/core/context/config.ts';
import { canHeal } from '../../../server/core/quorum/can-heal.ts';
import { RESTORE_ADVICE } from '../../../server/runtime/startup-error.ts';
import { checkData, type DataCheck, printFile } from '../../../server/tools/data-files.ts';
import type { Shell } from '../../shared/shell.ts';

/** `check`: a file is damaged, or the server would not start, or would cut its log. `print`: a file cannot be read. */
const NOT_COMPLETE = 1;

interface Examined {
  readonly config: ServerConfig;
  /** Unknown for a bare data directory. */
  readonly configFile?: string;
  readonly check: DataCheck;
}

export function serverCheckCommand(path: string, shell: Shell): number {
  const checks = serversOf(path).map((server) => ({ ...server, check: checkData(server.config) }));
  for (const one of checks) shell.print(describeCheck(one, checks));
  shell.printJson(checks.map(({ config, check }) => ({ dataDir: config.dataDir, ...check })));
  const isComplete = checks.every(
    ({ check }) => check.refusal === undefined && !check.isCut && !check.isLoss && !check.hasDamage,
  );
  return isComplete ? 0 : NOT_COMPLETE;
}

function serversOf(path: string): Array<Omit<Examined, 'check'>> {
  if (existsSync(join(path, 'version-2'))) {
    const dataDir = resolve(path);
    const limits = { minSessionTimeoutMs: 1, maxSessionTimeoutMs: 1 };
    return [
      {
        config: {
          ...defaultConfig,
          ...limits,
          sid: 1,
          dataDir,
          dataLogDir: dataDir,
          clientPort: 0,
        },
      },
    ];
  }
  const servers = findServers(path);
  if (servers.length > 0) return servers;
  throw new UsageError({
    code: 'no-data',
    what: `There is no data of a server in ${path}.`,
    next: 'Give the path of its zoo.cfg, or its data directory, which contains version-2.',
  });
}

function adviceForMember({ config, configFile }: Examined, all: readonly Examined[]): string {
  const damaged = all.filter(({ check }) => check.isLoss).map((one) => one.config.sid);
  const tooFew = 'too few members are intact to elect a leader';
  const salvage = `salvage as many as a quorum needs: ${salvageLine(configFile)}`;
  if (!hasQuorumWithout(config, damaged)) return `${tooFew}; ${salvage}`;
  const start = 'start it; it gets everything from the leader of the other servers';
  return all.length < config.servers.length ? `${start}.\n        If ${tooFew}, ${salvage}` : start;
}

function describeCheck(examined: Examined, all: readonly Examined[]): string {
  const { config, configFile, check } = examined;
  const { refusal, isCut, remarks, lastZxid, nodeCount, sessionCount } = check;
  const lines = [config.dataDir, ...remarks.map((remark) => `  note: ${remark}`)];
  if (check.isLoss && canHeal(config)) {
    lines.push(
      `  the server would not vote: ${refusal ?? 'it has lost data, and has not healed yet'}`,
      `  next: ${adviceForMember(examined, all)}`,
    );
    return lines.join('\n');
  }
  if (refusal === undefined) {
    const summary = `${nodeCount} nodes and ${sessionCount} sessions up to ${lastZxid}`;
    lines.push(
      isCut
        ? `  the server would start without the end of its log: ${summary}\n` +
            '  next: after a power loss this is normal, and nothing acknowledged is missing. Otherwise the file is\n' +
            '        damaged: keep a copy, and start with the data of another server or a backup'
        : `  ${check.hasDamage ? 'the server would start despite this damage' : 'good'}: ${summary}`,
    );
    return lines.join('\n');
  }
  lines.push(`  the server would not start: ${refusal}`);
  if (check.isLoss) {
    lines.push(
      `  next: keep what is whole: ${salvageLine(configFile)}`,
      `        ${RESTORE_ADVICE}`,
    );
  }
  return lines.join('\n');
}

export function serverPrintCommand(file: string, shell: Shell): number {
  const lines: string[] = [];
  try {
    // With --json, standard output gets all lines as one value.
    printFile(file, (line) => (shell.options.json ? lines.push(line) : shell.printWhole(line)));
  } catch (error) {
    const text = {
      code: 'unreadable-file',
      what: `${file} cannot be read to its end.`,
      why: (error as Error).message,
      next: 'Give a log or a snapshot: a file of a directory version-2, or a backup.',
    };
    throw new CommandError(text, NOT_COMPLETE);
  }
  shell.printJson({ file, lines });
  return 0;
}
