/// <reference lib="dom" />

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FaultRecord } from '../../src/harness/interfaces/result.ts';
import { renderReport } from '../../src/report/index.ts';
import { sampleRun } from '../unit/report/sample-run.ts';
import { chromiumPath, explainSkip, launch } from './chromium.ts';
import { threadTimer } from './thread-time.ts';

explainSkip();

// Scripts of the page are texts: the tests themselves are compiled without the types of a browser.
const INK_SCRIPT = `(() => {
  const canvas = document.getElementById('timeline-canvas');
  // Chromium warns when one canvas is read a second time, so each look reads a copy.
  const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
  copy.drawImage(canvas, 0, 0);
  const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
  let different = 0;
  for (let at = 0; at < data.length; at += 4) {
    if ([0, 1, 2].some((part) => data[at + part] !== data[part])) different++;
  }
  return different / (data.length / 4);
})()`;

/** Ten steps of the wheel, each with its frame. */
const ZOOM_SCRIPT = `(async () => {
  const canvas = document.getElementById('timeline-canvas');
  for (let turn = 0; turn < 10; turn++) {
    const wheel = new WheelEvent('wheel', { deltaY: -120, cancelable: true, bubbles: true });
    Object.defineProperty(wheel, 'offsetX', { value: 700 });
    canvas.dispatchEvent(wheel);
    await new Promise((resolve) => requestAnimationFrame(resolve));
  }
})()`;

/** Notes where each text of a canvas begins and ends. */
const TEXTS_SCRIPT = `(() => {
  const { fillText } = CanvasRenderingContext2D.prototype;
  window.texts = new Map();
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    window.texts.set(text, { y, from: x, to: x + this.measureText(text).width });
    fillText.call(this, text, x, y);
  };
})()`;

interface DrawnText {
  readonly y: number;
  readonly from: number;
  readonly to: number;
}

describe.skipIf(chromiumPath === undefined)('report in a browser', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-report-'));
  let browser: Browser;
  const complaints: string[] = [];
  const requests: string[] = [];

  beforeAll(async () => {
    browser = await launch();
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  function url(operations: number): string {
    const path = join(folder, `${operations}.html`);
    writeFileSync(path, renderReport(sampleRun({ operations })));
    return pathToFileURL(path).href;
  }

  async function open(
    address: string,
    scheme: 'light' | 'dark' = 'light',
    javaScriptEnabled = true,
  ): Promise<Page> {
    complaints.length = 0;
    requests.length = 0;
    const context = await browser.newContext({
      viewport: { width: 1400, height: 900 },
      colorScheme: scheme,
      javaScriptEnabled,
    });
    const page = await context.newPage();
    page.on('console', (message) => {
      if (['error', 'warning'].includes(message.type())) complaints.push(message.text());
    });
    page.on('pageerror', (error) => complaints.push(String(error)));
    page.on('request', (request) => {
      if (!/^(data|blob):/.test(request.url())) requests.push(request.url());
    });
    await page.goto(address);
    if (javaScriptEnabled) await page.waitForSelector('html[data-ready]');
    return page;
  }

  /** Share of the canvas that differs from its first pixel: an empty drawing is near 0. */
  function ink(page: Page): Promise<number> {
    return page.evaluate<number>(INK_SCRIPT);
  }

  for (const scheme of ['light', 'dark'] as const) {
    for (const operations of [10, 10_000]) {
      it(`draws ${operations} operations in ${scheme} without a request`, async () => {
        const address = url(operations);
        const page = await open(address, scheme);
        await expect.poll(() => ink(page)).toBeGreaterThan(0.02);
        expect(complaints).toEqual([]);
        expect(requests).toEqual([address]);
        await page.context().close();
      });
    }
  }

  it('names a fault at the right border without touching the name before it', async () => {
    const run = sampleRun({ operations: 200, verdict: 'pass' });
    const fault = (kind: string, from: number, to: number): FaultRecord => {
      const [requested, healed] = [from * 1e9, to * 1e9];
      const times = { requested, applied: requested, verified: requested, healed };
      const rest = { healVerified: healed, evidence: '', overlappedOperations: 1 };
      return { id: kind, kind, nodes: [1], ...times, ...rest };
    };
    const faults = [fault('kill', 19, 21), fault('partition-datacenters', 24.5, 29)];
    const path = join(folder, 'names.html');
    writeFileSync(path, renderReport({ ...run, result: { ...run.result, faults } }));
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    await page.addInitScript(TEXTS_SCRIPT);
    await page.goto(pathToFileURL(path).href);
    await expect.poll(() => page.evaluate<number>('window.texts.size')).toBeGreaterThan(0);
    const texts = await page.evaluate<readonly [string, DrawnText][]>('[...window.texts]');
    const [kill, partition] = ['kill', 'partition-datacenters'].map(
      (name) => texts.find(([text]) => text.startsWith(name))?.[1],
    );
    expect(partition?.y).toBe(kill?.y);
    expect(partition?.from).toBeGreaterThan(kill?.to ?? Infinity);
    await page.close();
  });

  it('stays quick with 100 000 operations: zoom, search, next anomaly', async () => {
    const page = await open(url(100_000));
    await expect.poll(() => ink(page)).toBeGreaterThan(0);
    const caption = () => page.locator('#list-caption').textContent();
    await page.keyboard.press('f');
    await expect.poll(caption).toMatch(/of 100.000 operations/);

    const canvas = page.locator('#timeline-canvas');
    await canvas.hover({ position: { x: 700, y: 300 } });
    const spentMs = await threadTimer(page);
    const drawMs = (await spentMs(() => page.evaluate(ZOOM_SCRIPT))) / 10;
    // Generous, for a host without a GPU; a redraw of everything per operation takes seconds.
    expect(drawMs).toBeLessThan(500);
    await expect.poll(caption).not.toMatch(/of 100.000/);

    await page.keyboard.press('f');
    await page.keyboard.press('/');
    await page.keyboard.type('client:3 f:write outcome:ok');
    const result = page.locator('#search-result');
    await expect.poll(() => result.textContent()).toMatch(/^[\d,]+ matches /);
    await page.keyboard.press('Enter');
    expect(await result.textContent()).toMatch(/^1 of [\d,]+ matches /);
    expect(await page.locator('#chosen').textContent()).toMatch(/write \/r\/\d.*client3/);
    expect(page.url()).toMatch(/&op=\d+&search=/);

    // The page opened with the first finding.
    await page.keyboard.press('Escape');
    await page.keyboard.press('n');
    expect(await page.locator('#chosen').textContent()).toContain('non-linearizable');
    await page.keyboard.press('p');
    expect(await page.locator('#chosen').textContent()).toContain('acknowledged-write-lost');
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it('follows a link to an operation and says when a search makes no sense', async () => {
    const page = await open(`${url(200)}#op=20`);
    expect(await page.locator('#chosen').textContent()).toContain('history index20 → ');
    await page.fill('#search', 'client:four');
    expect(await page.locator('#search-result').textContent()).toContain('is not a number');
    await page.fill('#search', 'nothing-has-this');
    expect(await page.locator('#search-result').textContent()).toBe('0 matches');
    await page.context().close();
  });

  it('can be read without JavaScript', async () => {
    const page = await open(url(200), 'light', false);
    const text = await page.locator('body').textContent();
    expect(text).toContain('Acknowledged write lost');
    expect(text).toContain('not verified');
    expect(text).toContain('is drawn with JavaScript');
    expect(await page.locator('button:visible').count()).toBe(0);
    await page.context().close();
  });
});
