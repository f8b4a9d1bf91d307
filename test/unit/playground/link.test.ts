/** Links come from other people: each is either a whole match or refused. */
import { expect, test } from 'vitest';
import {
  formatLink,
  formatView,
  parseLink,
  parseView,
  type SharedMatch,
} from '../../../src/playground/link.ts';

const shared: SharedMatch = {
  options: { seed: '5eed', nodes: 5 },
  bug: 'half-is-enough',
  acts: [
    { atUs: 8_000_001, do: 'lose-power', node: 5 },
    { atUs: 8_000_001, do: 'cut', nodes: [4, 1] },
    { atUs: 9_000_000, do: 'cut', nodes: [] },
    { atUs: 9_100_000, do: 'plain-read', node: 2 },
    { atUs: 9_100_000, do: 'set-clock', node: 2, offsetMs: -60_000 },
    { atUs: 9_200_000, do: 'cut-client', node: 1 },
  ],
  untilUs: 12_345_678,
  hash: '0123456789abcdef',
  build: '89abcdef',
};

test('a link names a match completely', () => {
  const link = formatLink(shared);
  expect(parseLink(link)).toEqual(shared);
  expect(parseLink(`https://umpire.example/play${link}`)).toEqual(shared);
  const calm = { ...shared, bug: undefined, acts: [] };
  expect(parseLink(formatLink(calm))).toEqual(calm);
});

test('a view is read back, and no truncated link has its match', () => {
  const view = { scene: 'mend', guess: 2, at: 9_000_000, match: shared };
  const link = formatView(view);
  expect(parseView(link)).toEqual(view);
  expect(parseLink(link)).toEqual(shared);
  for (let length = 1; length < link.length; length++) {
    expect(parseView(link.slice(0, length))?.match, `${length}`).toBeUndefined();
  }
  expect(parseView(formatView({ ...view, guess: 3 }))).toBeUndefined();
  expect(parseView(formatView({ ...view, at: shared.untilUs + 1 }))).toBeUndefined();
});

test('a link that was cut short or changed is refused', () => {
  const link = formatLink(shared);
  const broken = [
    '',
    '#',
    link.slice(0, 60),
    link.replace('nodes=5', 'nodes=4'),
    link.replace('nodes=5', 'nodes=9'),
    link.replace('9000000.cut', '7000000.cut'),
    link.replace('plain-read', 'explode'),
    link.replace('plain-read', 'set-clock'),
    link.replace('.-60000', ''),
    link.replace('until=12345678', 'until=999999999'),
    link.replace('until=12345678', 'until=9000000'),
    link.replace('seed=5eed', 'seed=%3Cb%3E'),
  ];
  for (const text of broken) expect(parseLink(text), text).toBeUndefined();
});
