/** Runs a used ensemble and its links inside the harness's process, on real sockets and files. */
import { connect } from 'node:net';
import { messageOf } from '../../../base/thrown.ts';
import type { ServiceSite } from '../../../harness/interfaces/running-service.ts';
import { createEnsemble } from '../../../server/tools/embedded-ensemble.ts';
import type { ServerSettings } from '../../../server/tools/embedded-settings.ts';
import type { RunningLink } from '../../../server/tools/link.ts';
import { SocketLinks } from '../../../server/tools/socket-links.ts';
import { accessThrough, type Deployment, type Done } from './deployment.ts';

export async function deployOnSockets(
  options: { readonly servers: number; readonly settings: ServerSettings },
  host: string,
  { nodes, fail }: ServiceSite,
): Promise<Deployment> {
  const onFailure = ({ message }: Error): void => fail(message);
  const ensemble = await createEnsemble({ ...options, host, onFailure });
  const { servers } = ensemble;
  const sockets = new SocketLinks();
  const stop = (): Promise<void> => {
    sockets.close();
    return ensemble.close();
  };
  const links: RunningLink[] = [];
  try {
    while (links.length < nodes.length) links.push(await sockets.open(host, servers));
  } catch (error) {
    await stop();
    throw error;
  }
  const linkOf = (node: number): RunningLink => links[node - 1] as RunningLink;
  return {
    members: servers.map((server) => ({
      host,
      port: server.port,
      kill: (done) => callBack(server.kill(), done),
      start: (done) => callBack(server.start(), done),
    })),
    linkOf,
    askStatus,
    accessOf: (node) => accessThrough(linkOf(node), servers),
    stop,
  };
}

function callBack(work: Promise<void>, done: Done): void {
  work.then(
    () => done(),
    (error: unknown) => done(messageOf(error)),
  );
}

const askStatus: Deployment['askStatus'] = ({ host, port }, timeout, done) => {
  let answer: string | undefined = '';
  const socket = connect({ host, port, timeout }).setEncoding('utf8');
  socket.on('data', (text: string) => {
    answer += text;
  });
  socket.on('timeout', () => {
    answer ||= undefined;
    socket.destroy();
  });
  socket.on('error', () => {});
  socket.on('close', () => done(answer));
  socket.write('srvr');
};
