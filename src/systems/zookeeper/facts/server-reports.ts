/** The logs and audit files of real servers, which are all that servers without a trace file report. */
import { LogMessage } from '../../../base/log-message.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import type { ServerReport } from './evidence.ts';

const AUDIT_LINE = /^\S+ \S+ (?:INFO|ERROR) audit\.Slf4jAuditLogger: (.*)$/;

export function readReports(files: ReadonlyMap<number, ServerFiles>): ServerReport[] {
  return [...files].flatMap(([node, own]) => {
    const linesOf = (name: string): string[] => new TextDecoder().decode(own.get(name)).split('\n');
    const logged = linesOf('server.log').flatMap(logFields);
    const audited = linesOf('zookeeper_audit.log').flatMap(auditFields);
    return [
      ...logged.map(({ msg, ...fields }) => ({ node, message: `${msg}`, fields })),
      ...audited.map((fields) => ({ node, message: 'audit', fields })),
    ];
  });
}

/** Empty for a line of a crash dump or of an error at the start. The exit of that server is reported by itself. */
function logFields(line: string): ServerReport['fields'][] {
  try {
    return line.startsWith('{') ? [JSON.parse(line)] : [];
  } catch {
    return [];
  }
}

/** Empty for a line that a loss of power has torn. */
function auditFields(line: string): ServerReport['fields'][] {
  const pairs = AUDIT_LINE.exec(line)?.[1]?.split('\t');
  if (pairs === undefined) return [];
  // The runtime adds its own user to the lines in which the core names none.
  const isOfClient = pairs.some((pair) => pair.startsWith('ip='));
  const ofCore = pairs.filter((pair) => isOfClient || !pair.startsWith('user='));
  return [Object.fromEntries(ofCore.map((pair) => pair.split(/=(.*)/, 2)))];
}

/** For each real server, the total time of the flushes that it has logged as slow. */
export function slowFlushesMs(files: ReadonlyMap<number, ServerFiles>): Map<number, number> {
  const totals = new Map<number, number>();
  for (const { node, message, fields } of readReports(files)) {
    if (message !== LogMessage.slowFlush) continue;
    totals.set(node, (totals.get(node) ?? 0) + Math.round(Number(fields.durationMs)));
  }
  return totals;
}
