/** Compares the settings that a server shows, and its warnings at the start, with the `zoo.cfg` that it was given. */
import type { Checker } from '../../../src/checker/checker.ts';
import { Findings } from '../../../src/checker/report.ts';
import type { Evidence, ServerSetup } from '../../../src/systems/zookeeper/facts/evidence.ts';
import { settingsIn } from '../../../src/systems/zookeeper/facts/given-configuration.ts';
import { type Shown, shownIn } from './answers.ts';

const NAME = 'production-settings';

/** The fields of the command `configuration`, with their names in `conf`. */
const adminNames: Readonly<Record<string, string>> = {
  client_port: 'clientPort',
  data_dir: 'dataDir',
  data_log_dir: 'dataLogDir',
  tick_time: 'tickTime',
  max_client_cnxns: 'maxClientCnxns',
  min_session_timeout: 'minSessionTimeout',
  max_session_timeout: 'maxSessionTimeout',
  server_id: 'serverId',
  client_port_listen_backlog: 'clientPortListenBacklog',
};
const MEMBERSHIP = /^(server|group|weight)\./;
/** A warning about a setting begins with its key. */
const WARNING = /^\S+( \(line \d+\)|(?= is set twice))/;

type Comparison = readonly [what: string, actual: string | undefined, due: string | undefined];

export const productionSettings: Checker<Evidence> = {
  name: NAME,
  promise: 'a real server shows the settings of its zoo.cfg, and names each line that it ignores',
  layer: 'contract',
  check(evidence) {
    const findings = new Findings();
    for (const shown of shownIn(evidence)) {
      const setup = evidence.setups?.find(({ node }) => node === shown.server);
      if (setup === undefined) continue;
      for (const [what, actual, due] of [...reported(setup, shown), warned(setup, evidence)]) {
        findings.looked++;
        if (actual === due) continue;
        const message = `on server ${setup.node}, ${what} was ${actual ?? 'missing'}, and its zoo.cfg demands ${due ?? 'none'}`;
        findings.add({ kind: 'wrong-setting', message, entries: [] });
      }
    }
    return findings.looked === 0
      ? []
      : [findings.result(NAME, 'settings', 'Each setting matched zoo.cfg')];
  },
};

function reported(setup: ServerSetup, { conf, admin, protocol, cipher }: Shown): Comparison[] {
  const due = dueSettings(setup);
  const shown = settingsIn(conf.split('\n'));
  const compare = (source: string, key: string, value: unknown): Comparison => {
    const actual = value === undefined ? undefined : `${value}`;
    // A directory is shown with the server's working directory before it.
    const isBelow =
      key.endsWith('Dir') && actual?.replaceAll('\\', '/').endsWith(`/${due.get(key)}`);
    return [`${key} in ${source}`, isBelow === true ? due.get(key) : actual, due.get(key)];
  };
  const keys = new Set([
    ...Object.values(adminNames),
    ...[...shown.keys()].filter((key) => due.has(key) || MEMBERSHIP.test(key)),
    ...[...due.keys()].filter((key) => MEMBERSHIP.test(key)),
  ]);
  const handshake = { 'ssl.enabledProtocols': protocol, 'ssl.ciphersuites': cipher };
  return [
    ...[...keys].map((key) => compare('conf', key, shown.get(key))),
    ...Object.entries(adminNames).map(([name, key]) =>
      compare('the admin server', key, admin[name]),
    ),
    ...Object.entries(handshake)
      .filter(([key]) => due.has(key))
      .map(([key, value]) => compare('a handshake', key, value)),
  ];
}

/** The given settings, and those that follow from them, in the form of `conf`. */
function dueSettings({ node, settings }: ServerSetup): Map<string, string> {
  const due = new Map(settings);
  for (const key of ['dataDir', 'dataLogDir']) due.set(key, `${settings.get(key)}/version-2`);
  const own = /:(\d+):(\d+):(\w+);.*:(\d+)$/.exec(settings.get(`server.${node}`) ?? '');
  due.set('serverId', `${own === null ? 0 : node}`);
  if (own === null) return due;
  const [, quorumPort = '', electionPort = '', role, clientPort = ''] = own;
  const peerType = role === 'observer' ? '1' : '0';
  return new Map([...due, ...Object.entries({ quorumPort, electionPort, clientPort, peerType })]);
}

function warned({ node, ignored }: ServerSetup, { reports = [] }: Evidence): Comparison {
  const named = reports.flatMap((report) =>
    report.node === node ? (WARNING.exec(report.message)?.[0] ?? []) : [],
  );
  const listed = (places: readonly string[]): string =>
    `[${[...new Set(places)].sort().join(', ')}]`;
  return ['the list of settings with a warning', listed(named), listed(ignored)];
}
