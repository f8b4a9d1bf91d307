/** The headline of a violation with its data and its faults, in one line. Of any other verdict, the sentence. */
export const toldOf = ({ verdict, sentence, reasons }): string =>
  verdict === 'violation' ? [sentence, ...reasons.slice(1, 3)].join(' · ') : sentence;
