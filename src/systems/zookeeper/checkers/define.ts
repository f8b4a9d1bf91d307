/** The form that most of ZooKeeper's checkers have, and the kinds of evidence that only some of its runs have. */
import { type Checker, type Need, needing } from '../../../checker/checker.ts';
import { Findings } from '../../../checker/report.ts';
import type { Evidence } from '../facts/evidence.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';

interface Definition<Given> extends Omit<Checker<Given>, 'check'> {
  /** What the checker counts in `looked`, in the plural. */
  readonly items: string;
  /** The summary of a pass. */
  readonly good: string | ((evidence: Given) => string);
  /** Every run must give the checker something to look at. Without this mark, such a run has no result of it. */
  readonly isRequired?: true;
}

/** Returns a checker whose result is what `judge` adds to the findings. */
export function defineChecker<Given = Evidence>(
  { items, good, isRequired, needs = [], ...about }: Definition<NoInfer<Given>>,
  judge: (evidence: Given, findings: Findings) => void,
): Checker<Given> {
  const check: Checker<Given>['check'] = (evidence) => {
    const findings = new Findings();
    judge(evidence, findings);
    const summary = typeof good === 'string' ? good : good(evidence);
    const result = findings.result(about.name, items, summary);
    return isRequired === true || result.verdict !== 'not-exercised' ? [result] : [];
  };
  return needing(needs, [{ ...about, check }])[0] as Checker<Given>;
}

// The plan decides which servers report events. So a server that should report and is silent does not turn a check off.

export const OWN_SERVERS: Need<ServerEvidence> = {
  name: 'own-servers',
  description: "an ensemble without Apache's servers",
  isMetBy: ({ plan }) => (plan?.system ?? 'umpire') === 'umpire',
};

/** Apache's servers report no events, and neither do servers that are set up as in production. */
export const SOME_EVENTS: Need<ServerEvidence> = {
  name: 'some-events',
  description: 'a server that reports its protocol events',
  isMetBy: ({ plan, reports }) => plan?.system !== 'apache' && reports === undefined,
};

export const ALL_EVENTS: Need<ServerEvidence> = {
  name: 'all-events',
  description: 'the protocol events of all servers',
  isMetBy: (evidence) => OWN_SERVERS.isMetBy(evidence) && SOME_EVENTS.isMetBy(evidence),
};

export const QUORUM_WIRES: Need<Evidence> = {
  name: 'quorum-wires',
  description: 'the messages on the wires between the servers',
  isMetBy: ({ wires }) => wires?.links.includes('quorum') === true,
};
