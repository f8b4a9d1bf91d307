/** The store page: what it answers, what it refuses, and how it looks in a browser without any network. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { type StoreServer, serveStore } from '../../src/local/serve-store.ts';
import { writePortfolioReports, writeRunReports } from '../../src/report/index.ts';
import { samplePortfolio, sampleRun } from '../unit/report/sample-run.ts';
import { chromiumPath, explainSkip, follow, launch } from './chromium.ts';

explainSkip();

const folder = mkdtempSync(join(tmpdir(), 'umpire-serve-'));
const root = join(folder, 'store');
let server: StoreServer;

function store(path: string, options: Parameters<typeof sampleRun>[0], seed: string): void {
  const input = sampleRun(options);
  const date = `${path.slice(-17, -6)}:00:00.000Z`;
  const result = { ...input.result, seed, date, name: `register-${seed}` };
  const directory = new RunDirectory(join(root, path));
  directory.writePlan(input.plan);
  directory.writeEvidence(input);
  directory.writeResult(result);
  writeRunReports(directory.path, { ...input, result });
}

/** Shrinking has kept only the second fault. */
function storeShrunk(original: string): void {
  const input = sampleRun({ operations: 40 });
  const faults = input.result.faults.slice(1, 2);
  const result = { ...input.result, faults, seed: 'aaaa', date: '2026-01-01T00:01:00.000Z' };
  const directory = new RunDirectory(join(root, original, 'shrunk'));
  directory.writeEvidence(input);
  directory.writeResult(result);
  writeRunReports(directory.path, { ...input, result });
}

beforeAll(async () => {
  store('simulation-register/2026-01-01T000000.000', { operations: 200 }, 'aaaa');
  store('simulation-register/2026-01-02T000000.000', { operations: 400, verdict: 'pass' }, 'bbbb');
  storeShrunk('simulation-register/2026-01-01T000000.000');
  const portfolio = new RunDirectory(join(root, 'default/2026-01-03T000000.000'));
  const many = { v: 1, name: 'portfolio', verdict: 'pass', sentence: 'Nothing wrong <in> 9 runs.' };
  portfolio.write('result.json', JSON.stringify({ ...many, date: '2026-01-03T00:00:00.000Z' }));
  writePortfolioReports(
    portfolio.path,
    samplePortfolio(sampleRun({ operations: 20, verdict: 'pass' })),
  );
  store('default/2026-01-03T000000.000/runs/inside', { operations: 20, verdict: 'pass' }, 'cccc');
  const dead = new RunDirectory(join(root, 'process-lock/2026-01-04T000000.000'));
  dead.write('plan.json', '{}');
  writeFileSync(join(folder, 'secret.json'), '{"secret":true}');
  symlinkSync(join(folder, 'secret.json'), join(portfolio.path, 'link.json'));
  mkdirSync(join(root, 'empty'));
  server = await serveStore(root, 0);
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true, force: true });
});

/** By hand: `fetch` would not send a foreign host name, and would tidy the path. */
function get(
  path: string,
  headers: Record<string, string> = {},
  method = 'GET',
): Promise<{ status: number; text: string; policy: string }> {
  return new Promise((done, failed) => {
    const { hostname, port, searchParams } = new URL(server.url);
    const cookie = `other=1; umpire-${port}=${searchParams.get('token')}`;
    const asked = request(
      { hostname, port, path, headers: { cookie, ...headers }, method },
      (response) => {
        let text = '';
        response.on('data', (chunk: Buffer) => {
          text += chunk.toString();
        });
        response.on('end', () => {
          const policy = String(response.headers['content-security-policy']);
          done({ status: response.statusCode ?? 0, text, policy });
        });
      },
    );
    asked.on('error', failed);
    asked.end();
  });
}

describe('the server of the store', () => {
  it('lists runs, portfolios and what never ended; texts are only texts', async () => {
    const { status, text, policy } = await get('/');
    expect(status).toBe(200);
    expect(policy).toContain("default-src 'none'");
    for (const words of ['aaaa', 'bbbb', 'Unfinished']) {
      expect(text).toContain(words);
    }
    expect(text).toContain('Nothing wrong &lt;in&gt; 9 runs.');
    expect(text).toContain('4 of 6 results');
  });

  it('filters by words and by exact values', async () => {
    expect((await get('/?q=BBBB')).text).toContain('1 of 6 results');
    // A filter also finds the runs of a portfolio.
    expect((await get('/?q=cccc')).text).toContain('1 of 6 results');
    expect((await get('/?verdict=violation')).text).toContain('2 of 6 results');
    expect((await get('/?verdict=unfinished')).text).toContain('process-lock');
    expect((await get('/?q=bbbb&verdict=violation')).text).toContain('Nothing matches');
  });

  it('gives files of runs and of nothing else', async () => {
    const run = '/run/simulation-register/2026-01-01T000000.000';
    expect((await get(`${run}/report.html`)).text).toContain('register-aaaa');
    expect((await get(`${run}/history.ndjson`)).status).toBe(200);
    for (const path of [
      '/run/../secret.json',
      '/run/%2e%2e/secret.json',
      '/run/..%2fsecret.json',
      '/run/default/2026-01-03T000000.000/link.json',
      '/run/simulation-register',
      '/run/%ff',
      '/elsewhere',
    ]) {
      const { status, text } = await get(path);
      expect([path, status]).toEqual([path, 404]);
      expect(text).not.toContain('secret');
    }
  });

  it('answers only this host, and only questions', async () => {
    expect((await get('/', { host: 'evil.example' })).status).toBe(403);
    expect((await get('/', { host: 'localhost:1' })).status).toBe(200);
    expect((await get('/', {}, 'POST')).status).toBe(405);
    expect(new URL(server.url).hostname).toBe('127.0.0.1');
  });

  it('shows nothing without the token of its address', async () => {
    const history = '/run/simulation-register/2026-01-01T000000.000/history.ndjson';
    const stranger = { cookie: '' };
    for (const path of ['/', history, `${history}?token=${'0'.repeat(32)}`])
      expect((await get(path, stranger)).status).toBe(403);
    expect((await get(history + new URL(server.url).search, stranger)).status).toBe(200);
  });

  it('says in one sentence that a port is in use', async () => {
    const port = Number(new URL(server.url).port);
    await expect(serveStore(root, port)).rejects.toMatchObject({
      code: 'port-in-use',
      message: `Port ${port} on 127.0.0.1 is in use.`,
    });
  });

  it('compares two runs and marks what differs', async () => {
    const [a, b] = ['2026-01-01T000000.000', '2026-01-02T000000.000'].map((time) =>
      encodeURIComponent(`simulation-register/${time}`),
    );
    const { status, text } = await get(`/compare?run=${b}&run=${a}`);
    expect(status).toBe(200);
    expect(text).toMatch(/<tr class="differs"><th scope="row">seed<\/th>\s*<td>aaaa<\/td><td>bbbb/);
    expect(text).toMatch(/<tr class=""><th scope="row">world<\/th>/);
    expect(text).toMatch(/(read|write) p99/);
    const one = await get(`/compare?run=${a}`);
    expect([one.status, one.text]).toEqual([
      404,
      expect.stringContaining('Select exactly two runs'),
    ]);
  });
});

describe.skipIf(chromiumPath === undefined)('the store in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser?.close());

  for (const [colorScheme, width] of [
    ['light', 1400],
    ['dark', 400],
  ] as const) {
    it(`filters, compares and opens a report, in ${colorScheme}, ${width} px wide`, async () => {
      const context = await browser.newContext({ colorScheme, viewport: { width, height: 900 } });
      const view = await context.newPage();
      const complaints: string[] = [];
      const foreign: string[] = [];
      view.on('console', (message) => {
        if (['error', 'warning'].includes(message.type())) complaints.push(message.text());
      });
      view.on('pageerror', (error) => complaints.push(String(error)));
      view.on('request', (sent) => {
        const url = sent.url();
        if (!url.startsWith(new URL('/', server.url).href) && !/^(data|blob):/.test(url))
          foreign.push(url);
      });
      await view.goto(server.url);
      const boxes = async (selector: string) =>
        Promise.all((await view.locator(selector).all()).map((one) => one.boundingBox()));
      const isCut = (finding: Element): boolean =>
        finding.scrollHeight > finding.clientHeight || finding.scrollWidth > finding.clientWidth;
      for (const finding of await view.locator('.finding').all())
        expect(await finding.evaluate(isCut)).toBe(false);
      // The newest result is at the right end of the strip.
      const ends = (await boxes('#strip li')).map((box) => (box?.x ?? 0) + (box?.width ?? 0));
      expect(ends).toHaveLength(4);
      expect(ends.at(-1)).toBe(Math.max(...ends));
      expect(Math.max(...ends)).toBeLessThan(width);
      const overflow = 'document.documentElement.scrollWidth - innerWidth';
      expect(await view.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
      await view.fill('input[name=q]', 'bbbb');
      await view.selectOption('select[name=verdict]', 'pass');
      await follow(view, 'text=Filter');
      expect(await view.locator('#count').textContent()).toContain('1 of 6 results');
      await follow(view, 'text=Clear');
      await view.fill('input[name=q]', 'register');
      await follow(view, 'text=Filter');
      await view.check('input[value$="01-01T000000.000"]');
      await view.check('input[value$="01-02T000000.000"]');
      await follow(view, 'text=Compare two runs');
      expect(await view.locator('tr.differs').count()).toBeGreaterThan(2);
      await follow(view, 'text=simulation-register/2026-01-01T000000.000');
      await view.waitForSelector('html[data-ready]');
      expect(await view.locator('.kind b').textContent()).toBe('Violation');
      expect(complaints).toEqual([]);
      expect(foreign).toEqual([]);
      await context.close();
    });
  }

  it('goes from a run to its shrunk form, compares the two, and returns to the list', async () => {
    const view = await browser.newPage();
    await view.goto(server.url);
    await follow(view, 'p:has-text("Shrunk to") >> text=/shrunk$/');
    await follow(view, 'text=All runs');
    expect(view.url()).toBe(new URL('/', server.url).href);
    await follow(view, 'p:has-text("Shrunk to") >> text=compare');
    expect(await view.locator('#summary li').allTextContents()).toEqual([
      'Both runs have the same verdict: Violation.',
      'B is a shrunk version of A.',
      'A has 3 faults, and B has 1. In both runs: f2 (kill-all).',
      'A has 200 operations, and B has 40.',
      'Checkers whose result differs: none.',
    ]);
    const cells = (name: string) =>
      view.locator(`tr:has(th:text-is("${name}")) td`).allTextContents();
    const kept = expect.stringContaining('on nodes 1, 2, 3');
    expect(await cells('f2 (kill-all)')).toEqual([kept, kept]);
    expect((await cells('f1 (partition-halves)'))[1]).toBe('not in this run');
    expect(await view.locator('tr.differs th').allTextContents()).toContain('write');
    await view.close();
  });

  it('separates the links to a whole job from those to one of its runs', async () => {
    const view = await browser.newPage();
    await view.goto(server.url);
    await follow(view, 'text=default/2026-01-03T000000.000');
    await view.click('#job-links >> text=Goals');
    await view.waitForSelector(
      'details[open]:has-text("Goals of all runs") >> text=leader changed',
    );
    expect(await view.locator('.masthead nav').ariaSnapshot()).toContain('The run shown:');
    await view.close();
  });
});
