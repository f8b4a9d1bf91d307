/** Runs a used ensemble and its links as pure cores in a simulation. Each has a machine of its own. */

import { all, sleep, type Task, until } from '../../../base/task.ts';
import type { CoreSite } from '../../../harness/interfaces/group.ts';
import type { ServiceSite } from '../../../harness/interfaces/running-service.ts';
import type { ServerAddress, ServerConfig } from '../../../server/core/context/config.ts';
import { type Endpoint, LinkCore } from '../../../server/link/link-core.ts';
import { embeddedConfig } from '../../../server/tools/embedded-server.ts';
import { applySettings, type ServerSettings } from '../../../server/tools/embedded-settings.ts';
import type { RunningLink } from '../../../server/tools/link.ts';
import { makeUmpireServer } from '../nodes/umpire.ts';
import { controlsOf, type SimulatedEnsemble } from './controls.ts';
import { accessThrough, type DeployedServer, type Deployment, isServing } from './deployment.ts';
import { zooKeeperNarrator as narrator } from './narrator.ts';

const PORTS = { clientPort: 2181, quorumPort: 2888, electionPort: 3888 } as const;
const DATA_DIR = '/data';
const ANSWER_MS = 1000;
const POLL_MS = 100;
const MAX_POLLS = 600;

/** Returns when all servers serve. */
export function* deployInSimulation(
  options: { readonly servers: number; readonly settings: ServerSettings },
  site: CoreSite,
  { name, fail: onExit, requireAlive }: Pick<ServiceSite, 'name' | 'fail' | 'requireAlive'>,
): Task<Deployment<SimulatedEnsemble>> {
  const machines = Array.from({ length: options.servers }, (_, index) =>
    site.addMachine(`${name}-${index + 1}`, onExit, { narrator }),
  );
  const members = machines.map(
    ({ host }, index): ServerAddress => ({ sid: index + 1, host, role: 'participant', ...PORTS }),
  );
  const servers = machines.map((machine, index): DeployedServer => {
    const config = configOf(index + 1, machine.host, members, options.settings);
    machine.start(makeUmpireServer(config));
    return {
      host: machine.host,
      port: PORTS.clientPort,
      kill(done) {
        machine.kill();
        site.schedule(0, done);
      },
      start(done) {
        machine.start(makeUmpireServer(config));
        site.schedule(0, done);
      },
    };
  });
  const links = new Map<number, RunningLink>();
  const linkOf = (node: number): RunningLink => {
    const link = links.get(node) ?? startLink(site, name, node, servers, onExit);
    links.set(node, link);
    return link;
  };
  const askStatus: Deployment['askStatus'] = (at, timeoutMs, done) =>
    site.askText(at, 'srvr', timeoutMs, done);
  const ask = (server: Endpoint): Task<string | undefined> =>
    until((done) => askStatus(server, ANSWER_MS, done));
  for (let polls = 0; ; polls++) {
    const answers = yield* all(servers.map(ask));
    yield* sleep(site, POLL_MS);
    if (answers.every(isServing)) break;
    requireAlive();
    if (polls >= MAX_POLLS) throw new Error('it does not serve');
  }
  return {
    members: servers,
    linkOf,
    askStatus,
    accessOf: (node) => accessThrough(linkOf(node), servers),
    controls: (resume) => controlsOf({ members: servers, linkOf }, resume),
  };
}

function configOf(
  sid: number,
  host: string,
  members: readonly ServerAddress[],
  settings: ServerSettings,
): ServerConfig {
  const base = embeddedConfig(
    {},
    sid,
    DATA_DIR,
    host,
    PORTS.clientPort,
    members.length === 1 ? [] : members,
  );
  const { config, tls, http, peerAuth } = applySettings(base, { preAllocSize: 0, ...settings });
  if (Object.keys({ ...tls, ...http, ...peerAuth, ...config.reconfig }).length > 0) {
    throw new RangeError(
      'settings: the simulated servers have no TLS, HTTP ports, SASL among themselves or reconfiguration; use --world process',
    );
  }
  return { ...config, dataDir: DATA_DIR, dataLogDir: DATA_DIR };
}

function startLink(
  site: CoreSite,
  service: string,
  node: number,
  servers: readonly Endpoint[],
  onExit: (reason: string) => void,
): RunningLink {
  const proxy = {
    target: (port: number): string => `${service}-${port - PORTS.clientPort + 1}`,
    isCut: (): boolean => core.isSilent,
  };
  const machine = site.addMachine(`${service}-link-${node}`, onExit, { narrator, proxy });
  const routes = servers.map((server, index) => ({
    listen: { host: machine.host, port: PORTS.clientPort + index },
    server,
  }));
  const link: RunningLink = {
    addresses: routes.map(({ listen }) => listen),
    ask: (command, done) => machine.ask(command.do, JSON.stringify(command), done),
    close: () => machine.kill(),
  };
  const core = new LinkCore(routes);
  machine.start(core);
  link.ask({ do: 'listen' }, (answer) => answer.ok || onExit(answer.reason));
  return link;
}
