/** The checker of logs on simulated histories: no false alarm, and every planted anomaly is found. */
import { describe, expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { checkKafka } from '../../src/checker/jepsen/kafka/check.ts';
import { pairOperations } from '../../src/checker/pairing.ts';
import { plants } from '../unit/checker/jepsen/log-anomalies.ts';
import { drawLogHistory } from '../unit/checker/jepsen/simulated-log.ts';

const HISTORIES = 400;
const PLANTED = 50;
/** Some histories have no place for an anomaly. */
const MOST_TRIED = 500;

test.each([true, false])('valid histories pass, read to the end: %j', (isReadToEnd) => {
  for (let at = 0; at < HISTORIES; at++) {
    const prng = prngStream('kafka', `valid ${isReadToEnd} ${at}`);
    const drawn = drawLogHistory(prng, { requests: prng.int(20, 300), isReadToEnd });
    const { verdict, summary } = checkKafka(pairOperations(drawn), { isReadToEnd });
    expect(verdict, `history ${at}: ${summary}`).toBe('pass');
  }
});

describe('a planted anomaly is found', () => {
  test.each(Object.entries(plants))('%s', (kind, plant) => {
    let planted = 0;
    for (let at = 0; planted < PLANTED && at < MOST_TRIED; at++) {
      const prng = prngStream('kafka', `${kind} ${at}`);
      const history = pairOperations(drawLogHistory(prng, { requests: 200, isReadToEnd: true }));
      const changed = plant([...history], prng);
      if (changed === undefined) continue;
      planted++;
      const kinds = checkKafka(changed).anomalies.map((anomaly) => anomaly.kind);
      expect(kinds, `history ${at}`).toContain(kind);
    }
    expect(planted).toBe(PLANTED);
  });
});
