import { expect, it } from 'vitest';
import { damageCase, powerLossCase, runCases } from '../support/server/damaged-disks.ts';
import { sized } from '../support/setup/size.ts';

it('an ensemble with one damaged disk loses nothing, and heals', () => {
  const counts = runCases(damageCase, sized(25, 2000));
  const files = ['log', 'snapshot', 'acceptedEpoch', 'currentEpoch', 'sessionIds', 'witness'];
  const damages = ['flip', 'truncate', 'zero', 'remove'].flatMap((kind) =>
    files.map((file) => `${kind} ${file}`),
  );
  const goals = [
    'healed',
    ...sized([], [...damages, 'empty disk', 'power loss after healing began']),
  ];
  expect(goals.filter((goal) => counts[goal] === undefined)).toEqual([]);
});

it('a power loss is not taken for damage', () => {
  const counts = runCases(powerLossCase, sized(20, 2000));
  const goals = ['power loss', 'torn', ...sized([], ['truncated'])];
  expect(goals.filter((goal) => counts[goal] === undefined)).toEqual([]);
});
