/**
 * Judges how servers dial each other. The caller's log gives only the addresses of a connection. The log of the server at the other
 * end says what arrived there.
 */

import { LogMessage } from '../../../src/base/log-message.ts';
import type { Checker } from '../../../src/checker/checker.ts';
import { Findings } from '../../../src/checker/report.ts';
import { inClauses } from '../../../src/checker/wording.ts';
import type { Goal } from '../../../src/harness/interfaces/result.ts';
import type {
  Evidence,
  ServerReport,
  ServerSetup,
} from '../../../src/systems/zookeeper/facts/evidence.ts';
import { PEER_USER } from '../../../src/systems/zookeeper/nodes/production-setup.ts';

const NAME = 'production-peers';
const PORTS = ['quorum', 'election'];
const NONE = 'none';

interface Call {
  readonly caller: ServerSetup;
  readonly port: string;
  readonly seen: ServerReport;
}

const endsOf = ({ fields }: ServerReport): string => `${fields.from} ${fields.to}`;

const portOf = ({ message }: ServerReport): string | undefined =>
  PORTS.find((port) => message === LogMessage.peerAccepted(port));

function callsIn({ reports = [], setups = [] }: Evidence): Call[] {
  const accepted = reports.filter((report) => portOf(report) !== undefined);
  const dialed = reports.filter(({ message }) => message === LogMessage.peerDialed);
  return dialed.flatMap((dial) => {
    const caller = setups.find(({ node }) => node === dial.node);
    const [seen, ...others] = accepted.filter((line) => endsOf(line) === endsOf(dial));
    // The kernel may give a port to another caller later.
    if (caller === undefined || seen === undefined || others.length > 0) return [];
    return { caller, port: portOf(seen) ?? '', seen };
  });
}

function dueProtection({
  node,
  settings,
}: ServerSetup): Readonly<Record<string, string | undefined>> {
  const hasTls = settings.get('sslQuorum') === 'true';
  return {
    tls: hasTls ? settings.get('ssl.quorum.enabledProtocols') : NONE,
    certificate: hasTls ? `CN=server ${node}` : NONE,
    user: settings.get('quorum.auth.learnerRequireSasl') === 'true' ? PEER_USER : NONE,
  };
}

export const productionPeers: Checker<Evidence> = {
  name: NAME,
  promise: 'a real server connects with TLS and SASL as its zoo.cfg says: seen by the other server',
  layer: 'protocol',
  check(evidence) {
    const findings = new Findings();
    for (const { caller, port, seen } of callsIn(evidence)) {
      findings.looked++;
      for (const [name, due] of Object.entries(dueProtection(caller))) {
        if (seen.fields[name] === due) continue;
        const wording = inClauses(
          `server ${caller.node} connected to the ${port} port of server ${seen.node} with ${name}=${seen.fields[name]}`,
          `, and its zoo.cfg demands ${name}=${due}`,
        );
        findings.add({ kind: 'wrong-protection', ...wording, entries: [] });
      }
    }
    return findings.looked === 0
      ? []
      : [findings.result(NAME, 'connections', 'Each connection used TLS and SASL as configured')];
  },
};

/**
 * The first election gives all of them. The plain server has the lowest id, so it follows. So does one of the two others, and the
 * one with the highest id dials an election port.
 */
export function peerGoals(evidence: Evidence): Goal[] {
  if (evidence.setups?.some(({ settings }) => settings.has('sslQuorum')) !== true) return [];
  const calls = callsIn(evidence);
  const goal = (wanted: string, isProtected: boolean): Goal => ({
    name: `a server was dialled at its ${wanted} port ${isProtected ? 'with' : 'without'} TLS and SASL`,
    isOwed: true,
    count: calls.filter(
      ({ port, seen: { fields } }) =>
        port === wanted && [fields.tls, fields.user].every((one) => (one !== NONE) === isProtected),
    ).length,
  });
  return [goal('election', true), goal('quorum', true), goal('quorum', false)];
}
