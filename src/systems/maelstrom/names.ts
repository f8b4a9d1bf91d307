/**
 * The harness and the checkers count nodes from 1 and clients from 0. In the texts of a result, nodes get the names that
 * they have in their messages. A client speaks to one node, whose name says more than the number of the client.
 */
import { mapTexts } from '../../checker/wording.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { nodeName, type TestParams } from './params.ts';

/** The harness gives this number and that of the node to the client that reads a node at the end. */
const LAST_CLIENT = 1000;

export function withNodeNames(result: RunResult, params: Partial<TestParams>): RunResult {
  const nameOf = (node: number): string => nodeName(node, params);
  const { nodes } = result;
  const nameIn = (text: string): string =>
    text
      .replaceAll(/\blink (\d+)→(\d+)/g, (_, from: string, to: string) => {
        return `link ${nameOf(Number(from))}→${nameOf(Number(to))}`;
      })
      .replaceAll(/\b(?:server|node) (\d+)\b/gi, (_, node: string) => nameOf(Number(node)))
      .replaceAll(/\bclient (\d+)\b/gi, (_, client: string) => {
        const id = Number(client);
        if (id > LAST_CLIENT) return `the final reader of ${nameOf(id - LAST_CLIENT)}`;
        return `client ${id} of ${nameOf((id % nodes) + 1)}`;
      });
  return {
    ...result,
    sentence: nameIn(result.sentence),
    reasons: result.reasons.map(nameIn),
    checks: result.checks.map((check) => ({
      ...check,
      summary: nameIn(check.summary),
      anomalies: check.anomalies.map((anomaly) => mapTexts(anomaly, nameIn)),
    })),
    faults: result.faults.map((fault) => ({ ...fault, evidence: nameIn(fault.evidence) })),
  };
}
