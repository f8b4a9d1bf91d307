/** The settings of a run's servers that the sequential model depends on, and the times of their own deletions. */

import { factsOf } from '../../../harness/facts/facts.ts';
import { parseHex } from '../../../wire/zxid.ts';
import type { ContractOptions } from '../contract/contract.ts';
import type { Decision, LifetimeEvidence } from '../contract/rules/lifetimes.ts';
import { ensembleOf, isProduction, SUPER_PASSWORD } from '../nodes/cluster.ts';
import { derived } from './derived.ts';
import type { Evidence } from './evidence.ts';
import { quietTerms } from './quiet-terms.ts';

export function modelOptions(evidence: Evidence): ContractOptions {
  const { cluster } = evidence.plan;
  const hasSuperUser =
    (cluster.hasClientRules ?? cluster.changesMembers) !== undefined || isProduction(cluster);
  return {
    enforcesQuotas: true,
    skipsAcl: cluster.skipsAcl === 1,
    digestBits: cluster.digestBits,
    superCredentials: hasSuperUser ? `super:${SUPER_PASSWORD}` : undefined,
    hasOtherClients: cluster.hasRawSockets === 1,
    lifetimes: lifetimeEvidence(evidence),
  };
}

/** A leader needs two of its checks, and this much for the commit. */
const COMMIT_MS = 1500;

function lifetimeEvidence(evidence: Evidence): LifetimeEvidence | undefined {
  const { containerCheckMs } = ensembleOf(evidence.plan.cluster);
  if (containerCheckMs === undefined) return undefined;
  const patienceNs = (2 * containerCheckMs + COMMIT_MS) * 1e6;
  return {
    unusedContainerMs: 5 * containerCheckMs,
    decisionOf: (zxid) => decisionsIn(evidence).get(zxid),
    couldDelete: (dueNs) =>
      termsWithRightClocks(evidence).some(
        ({ from, until }) => Math.max(from, dueNs) + patienceNs < until,
      ),
  };
}

const termsWithRightClocks = derived((evidence: Evidence) => {
  const { faults } = factsOf(evidence).timeline;
  return faults.some(({ effects }) => effects.includes('clock')) ? [] : quietTerms(evidence);
});

const decisionsIn = derived(({ events }: Evidence): ReadonlyMap<number, Decision> => {
  const decisions = new Map<number, Decision>();
  for (const event of [...events.values()].flat()) {
    if (event.act === 'ProposalSent') decisions.set(Number(parseHex(event.args.zxid)), event);
  }
  return decisions;
});
