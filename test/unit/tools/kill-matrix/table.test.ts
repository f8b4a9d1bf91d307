import { expect, test } from 'vitest';
import { matrixTable } from '../../../../tools/kill-matrix/table.ts';

test('the table says what found a bug, or why it may have been missed', () => {
  const found = { outcome: 'violation', runs: 2, checkers: ['paxos'], campaign: ' --nodes 5' };
  const missed = { outcome: 'missed', runs: 7, commit: 'abc' };
  const rows = { 'no-bug': missed, found, harmless: { ...missed, checkers: [] }, retired: found };
  const zoo = new Map([
    ['found', { rareBecause: 'It needs five servers.' }],
    ['harmless', { harmlessBecause: 'A later check refuses it.' }],
  ]);
  const lines = matrixTable(['no-bug', ...zoo.keys()], rows, zoo)
    .trimEnd()
    .split('\n');
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { bug: 'no-bug', ...missed },
    { bug: 'found', ...found },
    { bug: 'harmless', ...missed, ...zoo.get('harmless') },
  ]);
});
