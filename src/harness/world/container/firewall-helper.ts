/** The side of `RunFirewall` that runs on the network of the engine's host. Its standard input goes to `nft`. */
import { spawn } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { serveNames } from '../isolation/name-server.ts';

/** Prints the addresses of the allowed hosts, the port of the name server, and later each name that a container asks for. */
export async function runFirewallHelper(gateway: string, hosts: readonly string[]): Promise<void> {
  for (const host of hosts) {
    const found = await lookup(host, { all: true, family: 4 }).catch(() => []);
    for (const { address } of found) console.log(`address ${host} ${address}`);
  }
  const port = await serveNames({ host: gateway, port: 0 }, (name) => {
    console.log(`asked ${encodeURIComponent(name)}`);
  });
  console.log(`name-server ${port}`);
  spawn('nft', ['--interactive'], { stdio: [0, 1, 1] });
}
