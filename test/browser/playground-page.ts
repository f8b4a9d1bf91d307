/** Opens the playground in Chromium for the tests of one suite. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect } from 'vitest';
import { buildPlayground } from '../../src/playground/page.ts';
import { launch } from './chromium.ts';

const SIZE_MAX = 1_000_000;
/** Then two frames: the umpire answers from its own thread. */
export const HALF_A_SECOND = `(async () => {
  for (let step = 0; step < 5; step++) document.getElementById('step').click();
  for (let frame = 0; frame < 2; frame++) await new Promise((resolve) => requestAnimationFrame(resolve));
})()`;
export const looks = [
  { colorScheme: 'light', viewport: { width: 1360, height: 850 } },
  { colorScheme: 'dark', viewport: { width: 400, height: 850 } },
] as const;

async function setLook(
  page: Page,
  { colorScheme, viewport }: (typeof looks)[number],
): Promise<void> {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize(viewport);
}

export function usePlayground() {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-playground-'));
  const file = join(folder, 'index.html');
  const address = pathToFileURL(file).href;
  const complaints: string[] = [];
  let shared: Page | undefined;
  let browser: Browser;

  beforeAll(async () => {
    const [html] = await Promise.all([
      buildPlayground(),
      launch().then((launched) => {
        browser = launched;
      }),
    ]);
    expect(html.length).toBeLessThan(SIZE_MAX);
    writeFileSync(file, html);
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** All tests use one page, because each open page keeps playing. */
  async function open(fragment: string, look: (typeof looks)[number] = looks[0]): Promise<Page> {
    complaints.length = 0;
    if (shared === undefined) {
      shared = await visit(address + fragment, look);
      return shared;
    }
    await setLook(shared, look);
    // The page notices that its address has changed. It has not where a test runs a second time.
    if (shared.url() === address + fragment) await shared.reload();
    else await shared.goto(address + fragment);
    return shared;
  }

  /** A first visit: a new browser profile loads the page. */
  async function visit(url: string = address, options: BrowserContextOptions = {}): Promise<Page> {
    const context = await browser.newContext(options);
    const page = await context.newPage();
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(String(error)));
    page.on('request', (request) => {
      const url = request.url();
      if (!url.startsWith(address) && !/^(data|blob):/.test(url)) complaints.push(url);
    });
    await page.goto(url);
    await page.waitForSelector('html[data-ready]');
    return page;
  }

  return { address, open, visit, complaints };
}

/** Plays on, half a second of the match at a time, until the element's text matches. */
export async function until(page: Page, selector: string, pattern: RegExp): Promise<void> {
  const text = () => page.locator(selector).first().textContent();
  for (let round = 0; round < 50 && !pattern.test((await text()) ?? ''); round++) {
    await page.evaluate(HALF_A_SECOND);
  }
  // The umpire's thread may still be judging what has been played.
  await expect.poll(text).toMatch(pattern);
}

/** In every look the page has its width, and its colours differ. Then it looks as before. */
export async function expectToFit(page: Page, look: (typeof looks)[number]): Promise<void> {
  const others = looks.filter((one) => one !== look);
  const colors = new Set<string>();
  for (const one of [...others, look]) {
    await setLook(page, one);
    // Servers need some frames to move to their new places.
    const overflow = 'document.documentElement.scrollWidth - innerWidth';
    await expect.poll(() => page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
    colors.add(await page.evaluate('getComputedStyle(document.body).backgroundColor'));
  }
  expect(colors.size).toBe(looks.length);
}
