/** The tools that make links between namespaces slow or lossy, and trials of them on this host. */

import { execFile } from 'node:child_process';
import type { Support } from '../../interfaces/primitives.ts';
import { installAdvice } from '../../support/install-advice.ts';
import { BREAK_TRIAL } from '../real/filter-rules.ts';
import { netemCommands } from '../real/netem.ts';
import { tryInNamespaces, withSystemPrograms } from './enter.ts';

/** Commands of nft for the receiver. They replace the earlier loss from this sender. */
export function lossRules(sender: number, hardwareAddress: string, percent: number): string {
  const chain = `ip umpire from${sender}`;
  const rule = `add rule ${chain} ether saddr ${hardwareAddress} numgen random mod 100 < ${percent} drop`;
  return [
    'add table ip umpire',
    `add chain ${chain} { type filter hook prerouting priority 0; }`,
    `flush chain ${chain}`,
    ...(percent === 0 ? [] : [rule]),
  ].join('; ');
}

/** The tools that run now. One in the namespace of a node must not be killed or paused with that node. */
export const toolPids = new Set<number | undefined>();

/** Resolves with the output of the tool, and rejects with its complaint. */
export function runTool([program = '', ...args]: readonly string[], input = ''): Promise<string> {
  return new Promise((ended, failed) => {
    const tool = execFile(
      program,
      args,
      { timeout: 10_000, env: withSystemPrograms() },
      (error, stdout, stderr) =>
        error === null ? ended(stdout) : failed(new Error(stderr.trim() || error.message)),
    );
    toolPids.add(tool.pid);
    tool.on('close', () => toolPids.delete(tool.pid));
    tool.stdin?.on('error', () => {}).end(input);
  });
}

const trials = {
  netem: `echo '${netemCommands('lo', 1, ['127.0.0.1'], 1)}' | tc -batch -`,
  vxlan: 'ip link add trial type vxlan id 1 dstport 4789',
  nft: `nft '${lossRules(1, '02:00:00:00:00:00', 50)}'`,
  breaks: `nft '${BREAK_TRIAL}'`,
  rule: 'ip rule add from 127.0.0.1 table 1',
};
const tried = new Map<string, string | undefined>();

/** Tries the tool out, once. Undefined if it works. */
export function whyNoTool(tool: keyof typeof trials): string | undefined {
  if (!tried.has(tool)) tried.set(tool, tryInNamespaces(trials[tool])?.split('\n')[0]);
  return tried.get(tool);
}

/** The primitives of the network between namespaces. */
export function namespaceLinks(): Support {
  const needing = (need: string, why: string | undefined) => ({ gap: why && `${need}: ${why}` });
  return {
    cut: {},
    break: needing(
      `a broken connection needs nft (${installAdvice('nftables')})`,
      whyNoTool('breaks'),
    ),
    delay: needing(
      'a delay needs the kernel module sch_netem or vxlan',
      whyNoTool('netem') && whyNoTool('vxlan'),
    ),
    'lose-packets': needing(
      `packet loss needs nft (${installAdvice('nftables')})`,
      whyNoTool('nft'),
    ),
    'cut-clients': needing(
      'a cut of clients needs a kernel with policy routing',
      whyNoTool('rule'),
    ),
  };
}
