import { describe, expect, it } from 'vitest';
import { renderPortfolioReport, renderReport } from '../../../src/report/index.ts';
import { samplePortfolio, sampleRun } from './sample-run.ts';

describe('report page', () => {
  it('says verdict, finding, seed and replay command without JavaScript', () => {
    const input = sampleRun({ operations: 40 });
    const page = renderReport(input);
    const still = page.replace(/<script[\s\S]*?<\/script>/g, '');
    for (const text of ['Violation', input.result.seed, input.result.planHash]) {
      expect(still).toContain(text);
    }
    expect(still).toContain(input.result.replay[0]);
    expect(still).toContain('acknowledged-write-lost');
    expect(still).toContain('not verified');
    expect(still).toContain('libfaketime is not installed');
  });

  it('does not measure a violation by the faults and goals that a pass requires', () => {
    const input = sampleRun({ operations: 40 });
    const page = renderReport(input);
    expect(page).not.toMatch(/\d+ of \d+ verified|faults verified|required goals|required, missed/);
    const missed = renderReport({
      ...input,
      result: { ...input.result, verdict: 'not-exercised' },
    });
    for (const text of ['faults verified', 'required goals reached', 'required, missed']) {
      expect(missed).toContain(text);
    }
  });

  it('shows zxids only for a system that has them', () => {
    const input = sampleRun({ operations: 40 });
    const still = (page: string) => page.replace(/<script[\s\S]*?<\/script>/g, '');
    expect(still(renderReport(input))).toContain('<th>zxid</th>');
    const withoutZxid = <T>(value: T): T =>
      JSON.parse(JSON.stringify(value, (key, field) => (key === 'zxid' ? undefined : field)));
    const history = withoutZxid(input.history);
    const result = { ...withoutZxid(input.result), sentence: 'A write was lost.', reasons: [] };
    expect(still(renderReport({ ...input, history, result }))).not.toMatch(/<th>zxid|zxid:/);
  });

  it('asks for nothing from a network', () => {
    const page = renderReport(sampleRun({ operations: 40 }));
    expect(page).toContain('default-src &#39;none&#39;');
    expect(page).not.toMatch(/(?:src|href)="(?!#|data:)/);
    expect(page).not.toMatch(/@import|url\(/);
  });

  it('escapes what clients wrote', () => {
    const input = sampleRun({ operations: 40 });
    const hostile = '</script><script>alert(1)</script><img src=x onerror=alert(1)>';
    const history = input.history.map((entry) => ({ ...entry, key: hostile, value: hostile }));
    const result = { ...input.result, sentence: hostile, name: hostile };
    const page = renderReport({ ...input, history, result });
    expect(page).not.toContain(hostile);
    expect(page).not.toContain('<script>alert');
    expect(page).not.toContain('<img src=x');
    // The data, the page's own script, and nothing else.
    expect(page.match(/<script/g)?.length).toBe(2);
  });

  it('shows the story of an anomaly that has one', () => {
    const input = sampleRun({ operations: 40 });
    const story = ['s1     s2', '│◀── COMMIT <1.1> ──│'];
    const checks = input.result.checks.map((check) => ({
      ...check,
      anomalies: check.anomalies.map((anomaly) => ({ ...anomaly, story })),
    }));
    expect(renderReport(input)).not.toContain('class="story"');
    const page = renderReport({ ...input, result: { ...input.result, checks } });
    expect(page).toContain('<pre class="story">s1     s2\n│◀── COMMIT &lt;1.1&gt; ──│</pre>');
  });

  it('begins the report of many runs with the one that failed', () => {
    const page = renderPortfolioReport(samplePortfolio(sampleRun({ operations: 40 })));
    expect(page).toContain('1 of 2 runs failed');
    expect(page.indexOf('id="groups"')).toBeLessThan(page.indexOf('<h1>'));
    expect(page.indexOf('<h1>')).toBeLessThan(page.indexOf('All runs together'));
    expect(page).toContain('href="runs/0001/report.html"');
    // The bad run stands before the good one.
    const runs = page.slice(page.indexOf('id="runs"'));
    expect(runs.indexOf('class="badge violation"')).toBeLessThan(runs.indexOf('more run'));
  });

  it('has a column only for the families of faults that were tested, and names the others', () => {
    const run = sampleRun({ operations: 40, verdict: 'pass' });
    const faults = run.result.faults.slice(0, 1);
    const tested = { ...run.result, faults, nemesis: ['partition-halves', 'kill'] };
    const checks = [{ ...run.result.checks[0], checker: 'search', layer: 'contract' }];
    const search = { ...run.result, checks, faults: [], nemesis: ['client-timers'] };
    const rows = [{ result: tested }, { result: search }];
    const page = renderPortfolioReport({ ...samplePortfolio(run), rows });
    expect(page.match(/(?<=<th scope="col"><span>)[^<]*/g)).toEqual(['partition']);
    expect(page).toContain('Planned, but without a verified fault: crash</p>');
  });

  it('lists each property with its command and runs, and folds what is unrelated', () => {
    const input = samplePortfolio(sampleRun({ operations: 40 }));
    const shrunk = {
      run: 'shrunk/a',
      size: '1 fault and 2 operations',
      isMinimal: true,
      needs: [],
    };
    const other = { ...input.failures[0], property: '<Split> brain', count: 3, command: 'again' };
    const job = {
      tolerance: [],
      models: [],
      modelRuns: [],
      times: [],
      notes: ['A run was repeated.'],
    };
    const failures = [{ ...input.failures[0], shrunk }, other];
    const page = renderPortfolioReport({ ...input, name: 'main job', failures, job });
    expect(page).toContain('<title>Acknowledged write lost: main job</title>');
    const banner = page.slice(page.indexOf('<main>'), page.indexOf('id="story"'));
    // The sentence of the first group stands once, in the story below.
    expect(banner.match(/Acknowledged write lost:/g)).toHaveLength(1);
    expect(banner).toContain('<b>Acknowledged write lost</b>');
    for (const text of ['5eed-0001@9f3c1a', '"shrunk/a/report.html"', '3 runs', '&lt;Split&gt;'])
      expect(banner).toContain(text);
    expect(banner).not.toContain('repeated');
    expect(page).toMatch(/<details class="folded"><summary><h2>Notes<.*A run was repeated/s);
    expect(page).toContain('simulation), shrunk to 1 fault and 2 operations');
    const runs = page.slice(page.indexOf('id="runs"'));
    expect(runs).toMatch(/5eed5eed5eed5eed@9f3c1a<.*npm run replay -- store\/latest/s);
  });
});
