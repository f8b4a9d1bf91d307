/** What a verdict has to say about disk faults beside its findings: excused ends, and the harness's help. */
import type { NodeWord } from '../../base/node-word.ts';
import { factsOf } from '../facts/facts.ts';
import type { DiskEvent } from '../interfaces/machines.ts';
import type { Recording } from '../recording/recording.ts';

type Run = Pick<Recording, 'history' | 'faults'>;

const texts: Readonly<Record<DiskEvent['event'], (server: string, times: string) => string>> = {
  'stopped-by-error': (server, times) => `${server} stopped ${times} after an injected disk error`,
  'stopped-by-damage': (server, times) => `${server} stopped ${times} after damage to its files`,
  repaired: (server, times) =>
    `Umpire undid the damage of ${server} (${times}), so the run does not show that it recovers by itself`,
  restarted: (server) =>
    `${server} kept running after a disk error, so Umpire killed and restarted it before the final reads`,
};

const eventsOf = (run: Run): readonly DiskEvent[] =>
  factsOf(run)
    .notes('disk')
    .map(({ value }) => value);

export const countExcusedEnds = (run: Run): number =>
  eventsOf(run).filter(({ event }) => event === 'stopped-by-error' || event === 'stopped-by-damage')
    .length;

function describe(run: Run, kinds: readonly DiskEvent['event'][], word: NodeWord): string[] {
  const events = eventsOf(run);
  return [...new Set(events.map(({ node }) => node))].flatMap((node) =>
    kinds.flatMap((kind) => {
      const count = events.filter((one) => one.node === node && one.event === kind).length;
      return count === 0
        ? []
        : texts[kind](`${word} ${node}`, count === 1 ? 'once' : `${count} times`);
    }),
  );
}

export function excusedEnds(run: Run, word: NodeWord): string[] {
  return describe(run, ['stopped-by-error', 'stopped-by-damage', 'repaired'], word);
}

export function diskNotes(run: Run, word: NodeWord): string[] {
  return [...excusedEnds(run, word), ...describe(run, ['restarted'], word)];
}
