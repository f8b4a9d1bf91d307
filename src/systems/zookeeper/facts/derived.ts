/** Facts are functions of the evidence. Each is derived on its first use, and then shared by all checkers, goals and measures. */

/** The returned function gives the same fact for the same evidence, which must not change afterwards. */
export function derived<Source extends object, Fact>(
  derive: (evidence: Source) => Fact,
): (evidence: Source) => Fact {
  const facts = new WeakMap<Source, Fact>();
  return (evidence) => {
    if (!facts.has(evidence)) facts.set(evidence, derive(evidence));
    return facts.get(evidence) as Fact;
  };
}
