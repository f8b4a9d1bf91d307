/** Decides whether damaged members can heal, and says what to do if they cannot. */
import { commandLine } from '../build/installation.ts';
import { shellWord } from '../harness/support/shell-word.ts';
import type { ServerConfig } from '../server/core/context/config.ts';
import { QuorumVerifier } from '../server/core/quorum/quorum-verifier.ts';

export function hasQuorumWithout(config: ServerConfig, damagedSids: readonly number[]): boolean {
  const members = new QuorumVerifier(config.servers, config.membershipVersion, config.groups);
  return members.containsQuorum(members.voters.filter((sid) => !damagedSids.includes(sid)));
}

export const salvageLine = (configFile = 'PATH/zoo.cfg'): string =>
  commandLine('server', `salvage ${shellWord(configFile)}`);
