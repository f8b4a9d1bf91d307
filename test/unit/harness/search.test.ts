import { expect, test } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { everyCase, replayCase, sampleCases } from '../../../src/harness/interfaces/search.ts';
import { chooseFates, everyByte } from '../../../src/harness/search/disk-outcomes.ts';
import { Crash, drawFates } from '../../../src/harness/world/disk/crash-model.ts';
import { SimulatedFile } from '../../../src/harness/world/simulation/simulated-file.ts';

function words(choices) {
  const first = choices.pick(['a', 'b', 'c']);
  choices.note(first);
  if (first === 'b' && choices.chance(500)) throw new Error('It broke.');
  choices.note(choices.pick(['x', 'y']));
}
const told = ({ story, failure = '' }) => story.join('') + failure;

test('a complete search takes each combination once, and a path repeats its case', () => {
  const cases = [...everyCase(words)];
  expect(cases.map(told)).toEqual(['ax', 'ay', 'bx', 'by', 'bIt broke.', 'cx', 'cy']);
  expect(cases.map(({ path }) => replayCase(words, path))).toEqual(cases);
  expect(() => replayCase(words, [3])).toThrow('Choice 1 has no option 3');
});

test('a sample depends only on its seed, and can reach each case', () => {
  const sample = (seed) => Array.from(sampleCases(words, seed, 100), told);
  expect(sample('1')).toEqual(sample('1'));
  expect(sample('1')).not.toEqual(sample('2'));
  expect(new Set(sample('1')).size).toBe(7);
});

test('a state is continued once, with all its choices', () => {
  const cases = everyCase((choices) => {
    const sum = choices.pick([0, 1]) + choices.pick([0, 1]);
    choices.visit(() => `${sum}`);
    choices.note(sum + choices.pick(['x', 'y']));
  });
  const ends = Array.from(cases, (one) => (one.isMerged ? 'merged' : told(one)));
  expect(ends).toEqual(['0x', '0y', '1x', '1y', 'merged', '2x', '2y']);
});

test('a subject that is not deterministic fails', () => {
  const options = [1];
  const cases = everyCase((choices) => options.push(choices.pick([0, ...options])));
  expect(() => [...cases]).toThrow('The same choices led to other options.');
});

test('the search has every outcome that a random power loss gives to a write', () => {
  const left = (fates) => {
    const file = new SimulatedFile();
    file.append(new Uint8Array(600).fill(1));
    file.losePower(new Crash(fates, 'strict'));
    return file.bytes.join('');
  };
  const cases = everyCase((choices) => choices.note(left(chooseFates(choices, everyByte))));
  const searched = new Set(Array.from(cases, ({ story }) => story.at(-1)));
  const prng = new Prng(1);
  const chances = { lostPerMille: 100, tornPerMille: 800 };
  const drawn = new Set(Array.from({ length: 1000 }, () => left(drawFates(prng, chances))));
  expect(drawn.size).toBeGreaterThan(100);
  expect([...drawn].filter((one) => !searched.has(one))).toEqual([]);
});
