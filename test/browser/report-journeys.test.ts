/** What a reader does with the report of one run, each time from a first visit: links, Back, the search and the keyboard. */
/// <reference lib="dom" />
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { renderReport } from '../../src/report/index.ts';
import type { ReportInput } from '../../src/report/input.ts';
import { sampleRun } from '../unit/report/sample-run.ts';
import { chromiumPath, explainSkip, launch } from './chromium.ts';

explainSkip();

const S = 1_000_000_000;

/**
 * A write at 9 s takes 0.3 s and is applied twice, with 200 other messages between its two statements. A second finding is about a
 * write at 3 s, and about the last operation of the run.
 */
function duplicateRun(): ReportInput {
  const run = sampleRun({ operations: 200 });
  const write = { process: 99, client: 9, f: 'cas', key: 'r1', value: 4242 };
  const added = [
    { ...write, type: 'invoke', time: 9 * S },
    { ...write, type: 'ok', time: 9.3 * S, node: 1 },
  ];
  const history = [...run.history, ...added]
    .sort((a, b) => a.time - b.time)
    .map((entry, index) => ({ ...entry, index }));
  const entries = history.filter(({ client }) => client === 9).map(({ index }) => index);
  const early = history.find(({ time }) => time > 3 * S);
  const anomalies = [
    { kind: 'twice', message: 'setData /x/1 was applied twice', entries, time: 9.3 * S },
    {
      kind: 'late',
      message: 'a write is late',
      entries: [early.index, history.length - 1],
      time: early.time,
    },
  ];
  const checks = anomalies.map((anomaly, place) => ({
    ...{ checker: anomaly.kind, verdict: 'violation', layer: ['disk', 'progress'][place] },
    ...{ looked: 200, items: 'writes', summary: anomaly.message, anomalies: [anomaly] },
  }));
  const messages = Array.from({ length: 202 }, (_, number) => {
    const sentUs = 9_000_000 + number * 1_000;
    const text = number % 201 === 0 ? 'INSERT 4242' : 'SELECT 1';
    return { from: 1, to: 'db', text, sentUs, dueUs: sentUs + 500, arrivedUs: sentUs + 500 };
  });
  const nodeNames = ['server 1', 'server 2', 'server 3'];
  return {
    ...{ ...run, history, result: { ...run.result, checks, reasons: [] } },
    messageTrace: { fromUs: 9_000_000, toUs: 9_500_000, nodeNames, messages, cuts: [], omitted: 0 },
    output: [
      { node: 1, time: 8 * S, text: 'serving' },
      {
        node: 2,
        time: 22 * S,
        text: JSON.stringify({ level: 'debug', msg: 'compacting the log' }),
      },
    ],
  };
}

describe.skipIf(chromiumPath === undefined)('a reader of a report', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-journeys-'));
  const path = join(folder, 'report.html');
  const errors: Error[] = [];
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    writeFileSync(path, renderReport(duplicateRun()));
    browser = await launch();
  });
  afterEach(async () => {
    await page?.close();
    expect(errors.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function visit(hash = '', width = 1200): Promise<void> {
    page = await browser.newPage({ viewport: { width, height: 800 } });
    page.on('pageerror', (error) => errors.push(error));
    await page.goto(`${pathToFileURL(path).href}${hash}`);
    await page.waitForSelector('html[data-ready]');
  }

  async function reload(): Promise<void> {
    await page.reload();
    await page.waitForSelector('html[data-ready]');
  }

  /** What the page shows after its next frame. The window is the frame in the overview, in pixels. */
  const shown = () =>
    page.evaluate(async () => {
      await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      const find = (selector: string) => document.querySelector(selector) as HTMLElement;
      return {
        window: [find('#window').offsetLeft, find('#window').offsetWidth],
        moment: find('#logs output').textContent,
        chosen: find('#chosen').textContent,
        frames: document.querySelectorAll('.involved').length,
      };
    });
  const entries = (): Promise<number> => page.evaluate(() => history.length);
  const parameter = (name: string): string | null =>
    new URLSearchParams(new URL(page.url()).hash.slice(1)).get(name);
  const isOnScreen = (selector: string): Promise<boolean> =>
    page.$eval(selector, (element) => {
      const { top, bottom } = element.getBoundingClientRect();
      return top >= -1 && bottom > top && bottom <= innerHeight;
    });

  it('gets the same view after a reload, and each earlier view with Back', async () => {
    await visit();
    const views = [await shown()];
    await page.getByRole('button', { name: 'Zoom out' }).click();
    views.push(await shown());
    await page.click('#list-caption');
    await page.click('#list-body tr:has-text("4242")');
    views.push(await shown());
    expect(views[2].chosen).toContain('cas r1 4242');
    await page.click('#timeline-canvas', { position: { x: 1000, y: 10 } });
    const last = await shown();
    expect(last).toMatchObject({ chosen: '', frames: 1 });
    expect(last.moment).not.toBe(views[2].moment);
    expect(parameter('op')).toBeNull();

    await reload();
    expect(await shown()).toEqual(last);
    for (const view of views.toReversed()) {
      await page.goBack();
      await expect.poll(shown).toEqual(view);
    }
    expect(page.url()).toBe(pathToFileURL(path).href);
  });

  it('undoes a whole drag with one Back', async () => {
    await visit();
    const [first, before] = [await shown(), await entries()];
    const { x, y } = await page.locator('#timeline-canvas').boundingBox();
    await page.keyboard.down('Shift');
    await page.mouse.move(x + 900, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + 800, y + 10);
    await expect.poll(() => parameter('from')).not.toBeNull();
    const afterOneStep = parameter('from');
    await page.mouse.move(x + 300, y + 10, { steps: 5 });
    await page.mouse.up();
    await expect.poll(() => parameter('from')).not.toBe(afterOneStep);
    expect(await entries()).toBe(before + 1);
    await page.goBack();
    await expect.poll(shown).toEqual(first);
  });

  it('sees both statements of the example where the player stops, also after a reload', async () => {
    await visit();
    const before = await entries();
    await page.click('#messages > summary');
    await expect.poll(() => parameter('player')).toBe('9.3');
    expect(await entries()).toBe(before + 1);
    await reload();
    expect(await page.textContent('#messages output')).toBe('9.300 s');
    expect(await page.locator('#example-messages p').allTextContents()).toEqual([
      '9.000 s server 1 → db  INSERT 4242',
      '9.201 s server 1 → db  INSERT 4242',
    ]);
    await expect.poll(() => isOnScreen('#example-messages')).toBe(true);
    await page.goBack();
    await expect.poll(() => page.isVisible('#messages canvas')).toBe(false);
  });

  it('finds log lines, messages, and the operation that the headline names', async () => {
    await visit();
    const before = await entries();
    await page.keyboard.press('/');
    await page.keyboard.type('insert');
    expect(await page.textContent('#search-result')).toBe('2 matches (2 messages)');
    expect(await entries()).toBe(before + 1);
    await page.keyboard.press('Shift+Enter');
    expect((await shown()).chosen).toBe('Message9.201 sserver 1 → db  INSERT 4242');

    expect(await page.textContent('h1')).toContain('setData /x/1');
    await page.fill('#search', 'setData /x/1');
    expect(await page.textContent('#search-result')).toBe('2 matches (1 operation, 1 finding)');
    await expect
      .poll(() => page.textContent('#list-caption'))
      .toBe('1 matching operation in the window');

    await page.fill('#search', 'value:424');
    expect(await page.textContent('#search-result')).toBe('0 matches');

    await page.fill('#search', 'select');
    expect(await page.textContent('#matches p')).toContain('Matches 1 to 50 of 200.');

    // The line is a debug line outside the window.
    await page.fill('#search', 'compacting node:2');
    await page.click('#matches a');
    await reload();
    expect(await page.inputValue('#search')).toBe('compacting node:2');
    expect(await page.textContent('#search-result')).toBe('1 of 1 match (1 log line)');
    expect(await page.textContent('#logs .chosen')).toBe(
      '22.000 s server 2 debug compacting the log',
    );
    expect(Number(parameter('to'))).toBeGreaterThan(22);
  });

  it('goes from a finding to its part of the timeline, with the controls on the screen', async () => {
    await visit();
    await page.click('text=All findings');
    await page.click('#anomaly-2 >> text=Show in timeline');
    for (const part of ['#search', '#timeline-canvas'])
      expect(await isOnScreen(part), part).toBe(true);
    expect((await shown()).chosen).toContain('a write is late');
    expect(Number(parameter('to')) - Number(parameter('from'))).toBeLessThan(5);
    // The window does not reach the finding's last operation, but a link does.
    await page.click('#chosen a >> nth=-1');
    expect(Number(parameter('from'))).toBeGreaterThan(25);
    expect((await shown()).frames).toBe(1);
  });

  it('follows links to sections without losing the view, and is told of a link that does not fit', async () => {
    await visit('#op=99999');
    expect(await page.textContent('#timeline-error')).toContain('“op=99999”');
    await page.goto(`${pathToFileURL(path).href}#op=20`);
    await expect.poll(async () => (await shown()).chosen).toContain('history index');
    expect(await page.textContent('#timeline-error')).toBe('');
    const view = await shown();
    await page.click('nav >> text=Goals');
    expect(await isOnScreen('#goals')).toBe(true);
    await reload();
    expect(await shown()).toEqual(view);
    expect(await page.isVisible('#goals')).toBe(true);
  });

  it('is told that a command was copied only if the browser has copied it', async () => {
    await visit('');
    const button = page.locator('#story .command button').first();
    const command = await page.textContent('#story .command code');
    await page.evaluate('navigator.clipboard.writeText = async (text) => { copied = text; }; 0');
    await button.dblclick();
    await expect.poll(() => button.textContent()).toBe('Copied');
    expect(await page.evaluate('copied')).toBe(command);
    await expect.poll(() => button.textContent(), { timeout: 10_000 }).toBe('Copy');

    await page.evaluate(`navigator.clipboard.writeText = () => Promise.reject(new Error('no')); 0`);
    await button.click();
    await expect.poll(() => button.textContent()).toBe('Selected: press Ctrl-C');
    expect(await page.evaluate('String(getSelection()).trim()')).toBe(command);
  });

  it('scrolls a wide table with the arrow keys', async () => {
    await visit('#faults', 400);
    const view = await shown();
    await page.getByRole('group', { name: 'Faults' }).press('ArrowRight');
    await expect
      .poll(() => page.$eval('#faults .scroll', (box) => box.scrollLeft))
      .toBeGreaterThan(0);
    expect(await shown()).toEqual(view);
  });
});
