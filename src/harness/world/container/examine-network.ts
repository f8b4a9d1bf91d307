/** Tries out, with two agents, what a run needs from the network of an engine. */
import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../base/thrown.ts';
import { askText } from '../real/probes.ts';
import { GREETING, HEARING_PORT } from './agent-protocol.ts';
import type { ContainerAgent } from './container-agent.ts';
import { engineTimeoutMs } from './engine-timeouts.ts';

const LOOKS = 20;
const DATAGRAM_MS = 20;

/** An engine in a virtual machine forwards a new port only after a while. Waits a sixth of the engine's time limit. */
async function becomesTrue(look: () => Promise<boolean>): Promise<boolean> {
  const waitMs = engineTimeoutMs() / 6;
  const deadlineMs = performance.now() + waitMs;
  while (performance.now() < deadlineMs) {
    if (await look()) return true;
    await sleep(waitMs / LOOKS);
  }
  return await look();
}

/** Throws if clients could not reach a server. `agent` publishes `HEARING_PORT`. */
export async function examinePublishedPort({ port }: ContainerAgent): Promise<void> {
  if (await becomesTrue(async () => (await askText('127.0.0.1', port, '')) === GREETING)) return;
  throw new Error(`the published port of a container does not respond at 127.0.0.1:${port}`);
}

/**
 * True if the addresses of these containers lead to them from this host. They do not with a rootless engine, or one in a virtual
 * machine. A second engine may have the same addresses, so each agent has to report a random word that was sent to its address.
 */
export async function hasRoute(agents: readonly ContainerAgent[]): Promise<boolean> {
  const own = Object.values(networkInterfaces()).flat();
  if (!own.some((one) => one?.address === agents[0]?.gateway)) return false;
  const word = randomUUID();
  const socket = createSocket('udp4');
  try {
    return await becomesTrue(async () => {
      // A datagram that cannot be sent is not heard either.
      for (const { address } of agents) socket.send(word, HEARING_PORT, address, () => {});
      await sleep(DATAGRAM_MS);
      return agents.every((agent) => agent.hasHeard(word));
    });
  } finally {
    socket.close();
  }
}

/** Cuts a link and joins it again. Returns why that fails. Throws if the link does not work at all. */
export async function examineCut(
  from: ContainerAgent,
  to: ContainerAgent,
): Promise<string | undefined> {
  const isOpen = (): Promise<boolean> => from.reach(to.address, HEARING_PORT, 'examined');
  if (!(await becomesTrue(isOpen))) {
    throw new Error('two containers of one network cannot reach each other');
  }
  try {
    await to.filter('drop', from.address);
    const isStillOpen = await isOpen();
    await to.filter('accept', from.address);
    if (isStillOpen) return 'iptables takes rules that do nothing';
  } catch (error) {
    return messageOf(error);
  }
  return (await becomesTrue(isOpen)) ? undefined : 'a filter cannot be removed';
}
