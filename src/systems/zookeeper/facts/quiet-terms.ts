/** The times in which a leader could do its periodic work: expire sessions, and delete containers and nodes with a TTL. */
import { factsOf } from '../../../harness/facts/facts.ts';
import type { Span } from '../../../harness/facts/spans.ts';
import type { ServerEvidence } from './server-evidence.ts';
import { type Term, termsOf } from './terms.ts';

/** If the events of a leader are further apart than this, it was not running all the time. */
const MAX_GAP_NS = 2e9;

/** The parts of terms in which the leader ticked and no fault was open, in the order of time. */
export function quietTerms(
  evidence: ServerEvidence,
): readonly (Span & { readonly leader: number })[] {
  const { timeline } = factsOf(evidence);
  return termsOf(evidence)
    .flatMap((term) =>
      withoutGaps(term, evidence)
        .flatMap((span) => timeline.withoutFaults(span))
        .map(({ from, until }) => ({ leader: term.node, from, until })),
    )
    .sort((a, b) => a.from - b.from);
}

function withoutGaps({ node, from, until }: Term, { events }: ServerEvidence): readonly Span[] {
  let span = { from, until: from };
  const spans = [span];
  for (const { time } of events.get(node) ?? []) {
    if (time === undefined || time <= from || time > until) continue;
    if (time - span.until > MAX_GAP_NS) {
      span = { from: time, until: time };
      spans.push(span);
    }
    span.until = time;
  }
  return spans.filter((one) => one.from < one.until);
}
