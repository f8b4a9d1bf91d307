/** The report of a violation: the first screen shows the failure, and every statement about it is in the records. */
/// <reference lib="dom" />
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Anomaly, CheckResult } from '../../src/checker/verdict.ts';
import { judgeJob } from '../../src/main-job/lanes/judge-job.ts';
import { renderPortfolioReport, renderReport } from '../../src/report/index.ts';
import type { ReportInput } from '../../src/report/input.ts';
import { request, sampleParts } from '../unit/main-job/lanes/sample-job.ts';
import { samplePortfolio, sampleRun } from '../unit/report/sample-run.ts';
import { chromiumPath, explainSkip, launch } from './chromium.ts';

explainSkip();

const S = 1_000_000_000;
const message = 'lost update: 2 came back after 3 had replaced it';

/** A run with one violation in `checks`, which the headline names. */
function failing(anomaly: Partial<Anomaly>): ReportInput {
  const input = sampleRun({ operations: 400 });
  const found = {
    kind: 'lost-update',
    message,
    entries: [],
    ...(anomaly.entries && { nodes: [1] }),
    ...anomaly,
  };
  const checks: CheckResult[] = [
    {
      ...{
        checker: 'order',
        property: 'Stale read',
        promise: 'reads see the last write',
        verdict: 'violation',
      },
      ...{ looked: 400, items: 'reads', summary: message, anomalies: [found] },
    },
  ];
  const result = { ...input.result, checks, sentence: `order: ${message}`, reasons: [] };
  return { ...input, result };
}

/** Two operations while the partition of server 1 holds (7.65 s to 12 s). */
const during = (input: ReportInput): number[] =>
  input.history
    .filter(({ type, time }) => type === 'ok' && time > 9 * S && time < 10 * S)
    .filter(({ client }, place, all) => all.findIndex((one) => one.client === client) === place)
    .slice(2, 4)
    .map(({ index }) => index);

describe.skipIf(chromiumPath === undefined)('the report of a violation', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-failure-'));
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(input: ReportInput, width: number, render = renderReport): Promise<Page> {
    const path = join(folder, 'report.html');
    writeFileSync(path, render(input));
    const colorScheme = width === 400 ? 'dark' : 'light';
    const page = await browser.newPage({ viewport: { width, height: 800 }, colorScheme });
    await page.goto(pathToFileURL(path).href);
    await page.waitForSelector('html[data-ready]');
    return page;
  }

  /** All that match lie in the first screen, from left to right and from top to bottom. */
  async function expectOnFirstScreen(page: Page, selector: string, count: number): Promise<void> {
    await expect.poll(() => page.locator(selector).count()).toBe(count);
    for (const element of await page.locator(selector).all()) {
      const box = await element.boundingBox();
      expect(box?.width).toBeGreaterThan(0);
      expect(box?.x).toBeGreaterThanOrEqual(0);
      expect(box?.y).toBeGreaterThan(0);
      expect((box?.x ?? 0) + (box?.width ?? 0)).toBeLessThanOrEqual(
        page.viewportSize()?.width ?? 0,
      );
      expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThanOrEqual(800);
    }
  }

  const portfolio = (input: ReportInput): string => renderPortfolioReport(samplePortfolio(input));
  const overflow = 'document.documentElement.scrollWidth - innerWidth';

  for (const width of [1200, 400]) {
    it(`shows sentence, operations and both sides on the first screen, ${width} px wide`, async () => {
      const entries = during(failing({}));
      expect(entries).toHaveLength(2);
      const page = await open(failing({ entries }), width);
      expect(await page.locator('h1').textContent()).toBe(`Stale read: ${message}`);
      await expectOnFirstScreen(page, 'h1', 1);
      await expectOnFirstScreen(page, '[data-operation]', 2);
      await expectOnFirstScreen(page, '.side', 2);
      const sides = await page
        .locator('.side')
        .evaluateAll((all) => all.map((side) => (side as HTMLElement).dataset.nodes));
      expect(sides).toEqual(['1', '2 3']);
      expect(await page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
      await page.close();
    });
  }

  for (const width of [1200, 400]) {
    it(`begins many runs with the failure, or with a calm page, ${width} px wide`, async () => {
      const failed = await open(failing({ entries: during(failing({})) }), width, portfolio);
      await expectOnFirstScreen(failed, '#groups li', 1);
      await expectOnFirstScreen(failed, '#story h1', 1);
      await expect.poll(() => failed.locator('[data-operation]').count()).toBe(2);
      expect(await failed.locator('#reasons li').count()).toBe(3);
      expect(await failed.locator('section:visible').count()).toBe(1);
      expect(await failed.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
      await failed.close();

      const passed = await open(sampleRun({ operations: 40, verdict: 'pass' }), width, portfolio);
      expect(await passed.locator('h1').textContent()).toBe('Pass');
      expect(await passed.locator('section:visible h2').allTextContents()).toEqual([
        'What was tested',
      ]);
      await passed.click('text=One run in full');
      await expect
        .poll(async () => (await passed.locator('#timeline-canvas').boundingBox())?.width)
        .toBeGreaterThan(250);
      expect(await passed.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
      await passed.close();
    });
  }

  for (const width of [1300, 400]) {
    it(`shows the claims, timeline, tolerance and grid of a job without a click, ${width} px wide`, async () => {
      const { claims, job, results } = judgeJob(request, sampleParts());
      const rows = results.map((result) => ({ result }));
      const render = (input) =>
        renderPortfolioReport({ ...samplePortfolio(input), claims, job, rows });
      for (const input of [sampleRun({ operations: 40, verdict: 'pass' }), failing({})]) {
        const page = await open(input, width, render);
        const isRed = input.result.verdict === 'violation';
        if (!isRed) await expectOnFirstScreen(page, '#claims h2', 3);
        const top = isRed
          ? ['#groups', '#timeline-canvas', '#claims']
          : ['#claims', '#timeline-canvas'];
        let bottom = 0;
        for (const part of [...top, '#tolerance svg', 'table.grid']) {
          const box = await page.locator(`${part}:visible`).last().boundingBox();
          expect(box.y, part).toBeGreaterThan(bottom);
          expect(box.x + box.width, part).toBeLessThan(width);
          bottom = box.y + box.height;
        }
        expect(await page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
        await page.close();
      }
    });
  }

  for (const width of [1200, 400]) {
    it(`plays the messages of a simulation up to the violation, ${width} px wide`, async () => {
      const messages = Array.from({ length: 100 }, (_, number) => {
        const sentUs = 8_400_000 + number * 9_000;
        const ends = number % 2 === 0 ? { from: 'client 0', to: 2 } : { from: 3, to: 1 };
        const arrivedUs = number % 2 === 0 ? sentUs + 20_000 : null;
        return { ...ends, sentUs, dueUs: sentUs + 20_000, arrivedUs, text: 'ACK' };
      });
      const messageTrace = {
        ...{ fromUs: 8_400_000, toUs: 9_500_000, messages, omitted: 0 },
        nodeNames: ['server 1', 'server 2', 'server 3'],
        cuts: [2, 3].map((to) => ({ from: 1, to, fromUs: 7_650_000, toUs: null })),
      };
      const page = await open(
        { ...failing({ time: 8.5 * S, nodes: [1, 3] }), messageTrace },
        width,
      );
      await page.evaluate(`document.querySelector('#messages > summary').scrollIntoView(false)`);
      await page.click('#messages > summary');
      // The picture comes into view.
      const hidden = `document.querySelector('#messages canvas').getBoundingClientRect().bottom - innerHeight`;
      await expect.poll(() => page.evaluate<number>(hidden)).toBeLessThanOrEqual(1);
      // It stops by itself.
      await expect.poll(() => page.textContent('#messages .out')).toBe(message);
      expect(await page.textContent('#messages output')).toBe('8.500 s');
      expect(await page.textContent('#messages button')).toBe('Play');
      await page.click('#messages [name=earlier][value=any]');
      expect(await page.textContent('#messages p:has(+ hr)')).toBe(
        '8.499 s server 3 → server 1  ACK (never arrived)',
      );
      expect(await page.textContent('#messages .caption')).toBe(
        'servers 1 and 2, 3 cannot reach each other',
      );
      await page.press('#messages [type=range]', 'ArrowRight');
      expect(await page.textContent('#messages output')).toBe('8.510 s');
      expect((await page.locator('#messages canvas').boundingBox())?.width).toBeLessThanOrEqual(
        width,
      );
      expect(await page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
      await page.close();
    });
  }

  it('plays the messages of programs beside their output, and keeps both as text', async () => {
    const text = '</script><img src=x>';
    const messageTrace = {
      ...{ fromUs: 8.25e6, toUs: 9e6, nodeNames: ['node 1', 'node 2', 'node 3'], omitted: 7 },
      cuts: [{ from: 1, to: 'zk-1', fromUs: 8e6, toUs: null }],
      messages: [
        { from: 'test', to: 1, text: 'GET /role', sentUs: 1e6, dueUs: 1.001e6, arrivedUs: 1.001e6 },
        { from: 'zk-1', to: 1, text, sentUs: 8.3e6, dueUs: 8.3e6, arrivedUs: null },
      ],
    };
    const output = [
      { node: 1, time: 8 * S, text },
      { node: 2, time: 8.4 * S, text: 'leading' },
    ];
    const page = await open({ ...failing({ time: 8.5 * S }), messageTrace, output }, 400);
    const player = page.locator('#messages');
    const newest = () => player.locator('p:has(+ hr)').allTextContents();
    await player.locator('summary').click();
    await expect.poll(newest).toEqual(['8.500 s ✕ Stale read', '8.400 s node 2 leading']);
    await player.getByText('← Fault or loss').click();
    expect(await newest()).toEqual([
      `8.300 s zk-1 → node 1  ${text} (never arrived)`,
      `8.000 s node 1 ${text}`,
    ]);
    expect(await player.textContent()).not.toContain('GET /role');
    await player.getByLabel('requests from the test').check();
    expect(await player.textContent()).toMatch(/GET \/role.*omits 7 messages/s);
    await player.locator('select').selectOption('node 2');
    expect(await player.textContent()).not.toContain('GET /role');
    expect(await page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
    await page.close();
  });

  it('frames the servers where no operation shows the violation', async () => {
    const page = await open(failing({ time: 9 * S, nodes: [1, 3] }), 1200);
    await expectOnFirstScreen(page, '[data-server]', 2);
    await page.close();
  });

  it('gives three reasons, and folds everything else', async () => {
    const page = await open(failing({ entries: during(failing({})) }), 1200);
    const reasons = await page.locator('#reasons li').allTextContents();
    expect(reasons).toHaveLength(3);
    expect(reasons[2]).toContain('reads see the last write');
    expect(reasons[0]).toMatch(/ partition-halves of server 1 .* affected servers /);
    expect(await page.locator('section:visible').count()).toBe(1);
    await page.click('text=All findings');
    expect(await page.locator('#why .message').textContent()).toBe(message);
    await page.close();
  });

  it('opens a loss at its fault, with the whole run and the logs of the chosen moment', async () => {
    const input = failing({ time: S });
    const loss = { lost: 2, acknowledged: 90, entries: during(input) };
    const checks = [{ ...(input.result.checks[0] as CheckResult), loss }];
    const markup = '</script><img src=x>';
    const output = [
      { node: 1, time: 7 * S, text: markup },
      { node: 1, time: 13 * S, text: 'later' },
    ];
    const faults = input.result.faults.map((fault) => ({ ...fault, nodes: [1, 2, 3] }));
    const result = { ...input.result, checks, faults };
    const page = await open({ ...input, result, output, events: new Map() }, 400);
    expect(await page.textContent('h1')).toBe('Stale read: 2 of 90 acknowledged writes are lost');
    expect(await page.textContent('#reasons li')).toMatch(
      / (affected by|overlapped) partition-halves/,
    );
    const lineAtMoment = () => page.locator('#logs p:has(b):has(~ hr)').last().textContent();
    expect(await lineAtMoment()).toBe(`7.000 s server 1 ${markup}`);
    // The anomaly itself is at 1 s, and the partition begins after 7 s.
    const firstListed = await page.textContent('#list-body td');
    expect(Number.parseFloat(firstListed ?? '')).toBeGreaterThan(3);
    expect(Number.parseFloat(firstListed ?? '')).toBeLessThan(7.65);
    await page.click('#overview', { position: { x: 340, y: 100 } });
    expect(await lineAtMoment()).toBe('13.000 s server 1 later');
    expect(await page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
    await page.close();
  });

  it('merges the logs of all nodes, and opens them where the violation became certain', async () => {
    const input = failing({ time: 11 * S });
    const certainty = { time: 9 * S, curve: [{ time: 9 * S, failed: 4, runs: 4 }] };
    const output = Array.from({ length: 200 }, (_, line) => ({
      node: (line % 2) + 1,
      time: 8 * S + line * 10e6,
      text: JSON.stringify({ level: line === 100 ? 20 : 40, line, msg: 'slow' }),
    }));
    const result = { ...input.result, certainty };
    const page = await open({ ...input, result, output, events: new Map() }, 1200);
    const before = async () =>
      (await page.locator('#logs p:has(~ hr)').allTextContents()).slice(-3, -1);
    expect(await page.textContent('#logs output')).toBe('9.000 s');
    expect(await page.textContent('#logs p:has(+ hr)')).toContain('certain');
    expect(await before()).toEqual([
      '8.980 s server 1 warn slow line=98',
      '8.990 s server 2 warn slow line=99',
    ]);
    expect(await page.textContent('#logs')).not.toContain('line=0');
    await page.getByRole('button', { name: 'earlier lines' }).press('Enter');
    expect(await page.textContent('#logs :focus')).toMatch(/ slow line=\d+$/);
    expect(await page.textContent('#logs p')).toBe('7.500 s partition-halves of server 1 begins');
    await page.selectOption('#logs select', 'server 1');
    await page.getByLabel('debug lines').check();
    expect(await before()).toEqual([
      '8.980 s server 1 warn slow line=98',
      '9.000 s server 1 debug slow line=100',
    ]);
    await page.close();
  });

  it('does not blame a fault that was over', async () => {
    const page = await open(failing({ time: 15 * S }), 1200);
    const [faults] = await page.locator('#reasons li').allTextContents();
    expect(faults).toMatch(/^No fault affected .*15\.000 s/);
    expect(faults).not.toContain('partition-halves');
    expect(await page.locator('.side').count()).toBe(0);
    await page.close();
  });
});
