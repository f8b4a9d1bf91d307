import { describe, expect, it } from 'vitest';
import { formatCount } from '../../../src/base/counted.ts';
import type { CheckResult } from '../../../src/checker/verdict.ts';
import type { Verdict } from '../../../src/harness/interfaces/result.ts';
import { formatDuration, formatShare } from '../../../src/report/format.ts';
import { renderJunit, renderMarkdown, renderPortfolioMarkdown } from '../../../src/report/index.ts';
import { renderPortfolioJunit, renderToleranceJunit } from '../../../src/report/junit.ts';
import { valueWords } from '../../../src/report/operations.ts';
import { samplePortfolio, sampleRun } from './sample-run.ts';

describe('JUnit', () => {
  it('is green for a pass only', () => {
    const { result } = sampleRun({ operations: 40 });
    const healthy = {
      ...result,
      verdict: 'pass' as const,
      checks: result.checks.filter(({ verdict }) => verdict === 'pass'),
      faults: result.faults.slice(0, 1),
      goals: result.goals.filter(({ count }) => count > 0),
    };
    expect(renderJunit([healthy])).toMatch(/<testsuites[^>]* failures="0" errors="0"/);
    for (const verdict of ['violation', 'unknown', 'not-exercised'] as const) {
      expect(renderJunit([{ ...healthy, verdict }])).toMatch(/failures="1" errors="0"/);
    }
    expect(renderJunit([{ ...healthy, verdict: 'harness-error' }])).toMatch(
      /failures="0" errors="1"/,
    );
  });

  it('fails checkers without a pass, unverified faults and missed owed goals', () => {
    const xml = renderJunit([{ ...sampleRun({ operations: 40 }).result, verdict: 'unknown' }]);
    expect(xml).toContain('type="violation"');
    expect(xml).toContain('type="unknown"');
    expect(xml).toMatch(/fault f3 clock-bump[\s\S]*not verified/);
    expect(xml).toMatch(/goal fault clock-bump[^/]*[\s\S]*never reached/);
  });

  it('keeps each end of a CDATA section in a text', () => {
    const { result } = sampleRun({ operations: 4, verdict: 'pass' });
    const sentence = '<a[[1]]> equals <a[[1]]>';
    const xml = renderJunit([{ ...result, sentence, reasons: [] }]);
    const [, output] = /<system-out>(.*?)<\/system-out>/s.exec(xml);
    expect(output.replace(/<!\[CDATA\[(.*?)\]\]>/gs, '$1').trim()).toBe(sentence);
    expect(output.replace(/<!\[CDATA\[.*?\]\]>/gs, '').trim()).toBe('');
  });

  it('skips a fault that met nothing', () => {
    const { result } = sampleRun({ operations: 4, verdict: 'pass' });
    const faults = [
      { id: 'f1', kind: 'reset', applied: 1, isMissed: true, evidence: 'no traffic' },
    ];
    expect(renderJunit([{ ...result, faults }])).toMatch(/errors="0" skipped="1"/);
  });

  it('replaces characters that XML cannot hold', () => {
    const { result } = sampleRun({ operations: 40 });
    const xml = renderJunit([{ ...result, sentence: 'a\u0000b\u001bc <&>' }]);
    expect(xml).toContain('a\\u0000b\\u001bc &lt;&amp;>');
  });
});

describe('a job', () => {
  const run = sampleRun({ operations: 4, verdict: 'pass' });
  const check = (checker: string, verdict: string, property?: string) => ({
    ...{ checker, verdict, looked: 1, items: 'operations', summary: `${checker} is ${verdict}` },
    anomalies:
      verdict === 'violation' ? [{ kind: 'k', message: 'it broke', entries: [], property }] : [],
  });
  const row = (...checks) => ({ result: { ...run.result, checks, replay: ['replay 2'] } });
  const good = row(
    check('leaders', 'pass'),
    check('reads', 'pass'),
    check('lock', 'not-exercised'),
  );
  const green = {
    ...samplePortfolio(run),
    rows: [row(check('reads', 'not-exercised')), good, good],
  };
  const bad = row(check('leaders', 'violation', 'Split brain'), check('reads', 'violation'));
  const group = {
    ...{ verdict: 'violation', property: 'Split brain', count: 7, sentence: 'Two <led>.' },
    ...{ seed: '1', command: 'replay 1' },
  } as const;
  const red = { ...green, verdict: group.verdict, rows: [good, bad, good], failures: [group] };
  const casesOf = (xml: string) =>
    xml
      .split('<testcase ')
      .slice(1)
      .map((one) => [/ name="([^"]*)"/.exec(one)?.[1], /<(failure|error|skipped)/.exec(one)?.[1]]);

  it('has one case for each property, which is skipped if no run exercised it', () => {
    expect(Object.fromEntries(casesOf(renderPortfolioJunit(green)))).toStrictEqual({
      ...{
        verdict: undefined,
        'Checker leaders': undefined,
        'Checker reads': undefined,
        'Checker lock': 'skipped',
      },
    });
    expect(casesOf(renderPortfolioJunit(green))).toHaveLength(4);
  });

  it('fails the case of a group, and that of a property which broke after the cause', () => {
    const xml = renderPortfolioJunit(red);
    expect(xml).toMatch(/"Split brain">\s*<failure message="7 runs: Two &lt;led>\.\S+replay 1"/);
    expect(xml).toMatch(/"Checker reads">\s*<failure message="1 run: it broke\S+replay 2"/);
  });

  it.each(['violation', 'unknown', 'not-exercised', 'harness-error'] as const)(
    'is red with the verdict %s, even if each run passed',
    (verdict) => {
      expect(casesOf(renderPortfolioJunit({ ...green, verdict }))[0]?.[1]).toMatch(/failure|error/);
    },
  );

  it('begins its summary with the groups and their commands, and cuts long lists', () => {
    const reasons = Array.from({ length: 500 }, (_, index) => `note ${index}`);
    const text = renderPortfolioMarkdown({ ...red, sentence: group.sentence, reasons });
    expect(text).toMatch(
      /^## ❌ Violation\n\n### ❌ Split brain: 7 runs\n\n```sh\nreplay 1\n```\n\nTwo \\<led/,
    );
    expect(text.split('\n').length).toBeLessThan(40);
  });
});

describe('JUnit of a tolerance', () => {
  const check = (verdict: CheckResult['verdict']): CheckResult => ({
    ...{ checker: 'tolerance in simulation', verdict, looked: 3, items: 'patterns' },
    ...{ summary: 'as the model says', anomalies: [] },
  });
  const xmlOf = (verdict: Verdict): string =>
    renderToleranceJunit({
      ...{ name: 'tolerance', verdict, sentence: 'Said in one.', reasons: [], tables: [] },
      ...{ checks: [check('pass'), check('unknown')], sizes: [3, 4], seed: '70', zoo: [] },
      ...{ commit: null, date: '2026-11-21T00:00:00Z', durationMs: 5, environment: {}, replay: [] },
    });

  it('has a test case per world, and one for the verdict', () => {
    expect(xmlOf('pass')).toMatch(/<testsuites tests="3" failures="1" errors="0"/);
    expect(xmlOf('violation')).toMatch(/failures="2"[\s\S]*Said in one\./);
    expect(xmlOf('harness-error')).toMatch(/failures="1" errors="1"/);
  });
});

describe('Markdown', () => {
  it('says what broke and how to run it again', () => {
    const { result } = sampleRun({ operations: 40 });
    const text = renderMarkdown(result, 'server');
    expect(text).toContain('## ❌ Violation');
    expect(text).toContain(result.replay[0]);
  });

  it('lists missed goals, unless the run found a violation without them', () => {
    const { result } = sampleRun({ operations: 40 });
    const goal = 'fault clock-bump verified and overlapped';
    const missed = { ...result, verdict: 'not-exercised' };
    expect(renderMarkdown(missed, 'server')).toContain(`Goals not reached: ${goal} (required)`);
    expect(renderJunit([missed])).toContain(`goal ${goal}`);
    expect(renderMarkdown(result, 'server')).not.toContain(goal);
    expect(renderJunit([result])).not.toContain(goal);
  });

  it('gives each reason for unavailable faults once, and calls the nodes by their word', () => {
    const { result } = sampleRun({ operations: 40 });
    const notInjected = { 'disk-full': 'no FUSE', members: 'one node', 'slow-disk': 'no FUSE' };
    const text = renderMarkdown({ ...result, notInjected }, 'node');
    expect(text).toContain('* disk-full, slow-disk: no FUSE\n* members: one node\n');
    expect(text).toContain('| Fault | Nodes |');
  });

  it('escapes what would be markup', () => {
    const { result } = sampleRun({ operations: 40 });
    const text = renderMarkdown({ ...result, sentence: 'a | b <img> `c`\n# d' }, 'server');
    expect(text).toContain('a \\| b \\<img\\> \\`c\\` \\# d');
  });
});

describe('numbers', () => {
  it('reads well', () => {
    expect(formatCount(1_234_567)).toBe('1,234,567');
    expect([400, 25_000, 1_500_000, 250_000_000, 12_481_000_000, 3e11].map(formatDuration)).toEqual(
      ['400 ns', '25 µs', '1.5 ms', '250 ms', '12.5 s', '5 min 0 s'],
    );
    // Almost all is never rounded to all.
    expect([1, 0.99999, 0.5].map(formatShare)).toEqual(['100 %', '99.99 %', '50.0 %']);
  });
});

describe('a value of an operation in words', () => {
  for (const [words, value] of [
    ['a, mzxid 0x2, version 3', { value: 'a', mzxid: '0x2', version: 3 }],
    ['c0-31, c0-32', ['c0-31', 'c0-32']],
    [
      'fencing true, silent journal-1 answer',
      { fencing: 'true', silent: { 'journal-1': 'answer' } },
    ],
    ['needs fencing no, rolls', { needsFencing: false, rolls: true }],
    ['epoch 2, 3 segments', { epoch: 2, segments: [{ first: 1 }, { first: 4 }, { first: 9 }] }],
    ['for 500 ms', { forMs: 500 }],
    ['children nothing, cversion 4', { children: [], cversion: 4 }],
    ['nothing', null],
    ['7', 7],
  ] as const) {
    it(words, () => expect(valueWords(value)).toBe(words));
  }
});
