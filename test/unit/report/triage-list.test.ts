import { expect, test } from 'vitest';
import { triageList } from '../../../src/report/triage-list.ts';

const textOf = (more) =>
  triageList([
    {
      ...{ verdict: 'violation', property: 'Replicas differ', count: 1, sentence: 'x' },
      command: 'npm run replay -- 1',
      shrunk: { run: 'shrunk/a', size: '1 fault', isMinimal: true, needs: [], ...more },
    },
  ]).text;

test('the link to a shrunk run names its property only if that differs from the group’s', () => {
  expect(textOf({ property: 'Crash' })).toContain('1 fault; there it shows as “Crash”</a>');
  expect(textOf({})).toContain('1 fault</a>');
});
