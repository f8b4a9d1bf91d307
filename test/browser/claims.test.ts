/** The site's page of claims in Chromium: both languages, every look, and every link into the playground. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildSite } from '../../src/cli/commands/claims/site.ts';
import { leads } from '../../src/report/claims/leads.ts';
import { chromiumPath, explainSkip, follow, launch } from './chromium.ts';

explainSkip();

const CLAIMS = 80;

describe.skipIf(chromiumPath === undefined)('the page of claims', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-site-'));
  const address = pathToFileURL(folder).href;
  const complaints: string[] = [];
  let browser: Browser;

  beforeAll(async () => {
    const [exitCode] = await Promise.all([
      buildSite(folder),
      launch().then((launched) => {
        browser = launched;
      }),
    ]);
    expect(exitCode).toBe(0);
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(file: string, look: Parameters<Browser['newContext']>[0]): Promise<Page> {
    complaints.length = 0;
    const context = await browser.newContext(look);
    onTestFinished(() => context.close());
    const page = await context.newPage();
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(String(error)));
    page.on('request', (request) => {
      if (!/^(file|data|blob):/.test(request.url())) complaints.push(request.url());
    });
    await page.goto(`${address}/${file}`);
    return page;
  }

  const overflow = (page: Page): Promise<number> =>
    page.evaluate('document.documentElement.scrollWidth - innerWidth');

  it('reads in both languages, also dark on a phone, with all evidence unfolded', async () => {
    const phone = { width: 400, height: 850 };
    const page = await open('claims.html', { colorScheme: 'dark', viewport: phone, locale: 'en' });
    expect(await page.title()).toContain('What people say');
    expect(await page.locator('.claim:visible').count()).toBe(CLAIMS);
    expect(await overflow(page)).toBe(0);

    await page.locator('#language').focus();
    await page.keyboard.press('Enter');
    expect(await page.title()).toContain('人们怎么说');
    expect(await page.locator('.en:visible').count()).toBe(0);
    await page.reload();
    expect(await page.title()).toContain('人们怎么说');
    for (const link of await page.locator('a[href*="index.html"]').all()) {
      expect(await link.getAttribute('href')).toContain('?lang=zh');
    }
    await page.evaluate(
      "document.querySelectorAll('details').forEach((one) => { one.open = true; })",
    );
    expect(await overflow(page)).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('opens with ten beliefs, each of which names a claim that evidence has decided', async () => {
    const page = await open('claims.html', { locale: 'en' });
    expect(await page.locator('#leads li').count()).toBe(10);
    for (const { claim } of leads) {
      expect(await page.locator(`#${claim}.claim:not(.open)`).count(), claim).toBe(1);
    }
    for (const entry of await page.locator('#leads li p').allInnerTexts()) {
      expect(entry).toMatch(/^(False|Not always)\. .*See the evidence/s);
    }
    await page.click('#leads li:first-child a[href="#G6"]');
    await expect.poll(() => page.locator('#G6 svg >> nth=0').isVisible()).toBe(true);
    const evidence = await page.locator('#G6').innerText();
    expect(evidence).toContain('returns the old value 0');
    expect(evidence).not.toContain('reader.owed');
    await page.click('#language');
    expect(await page.locator('#G6').innerText()).toContain('“读到的是最新的值” — 3 步之后被违反');
  });

  it('shows the claims of one verdict, and the one that a link leads to', async () => {
    const page = await open('claims.html', { locale: 'en' });
    await page.locator('[name=show]:checked').focus();
    for (let step = 0; step < 3; step++) await page.keyboard.press('ArrowRight');
    expect(await page.locator('.claim:visible').count()).toBe(
      await page.locator('.claim.refuted').count(),
    );
    await page.click('#leads a[href="#R1"]');
    await expect.poll(() => page.locator('#R1').isVisible()).toBe(true);
  });

  it('links to the playground and back; each link opens its scene', async () => {
    const page = await open('claims.html', { locale: 'en', reducedMotion: 'reduce' });
    const links: readonly string[] = await page.evaluate(
      "[...document.querySelectorAll('a.scene')].map((link) => link.hash.slice(1))",
    );
    const scenes = [...new Set(links)];
    expect(scenes.length).toBeGreaterThan(5);
    await follow(page, 'a.scene >> nth=0');
    for (const scene of scenes) {
      await page.goto(`${address}/index.html#${scene}`);
      await expect.poll(() => page.locator('body').getAttribute('data-scene')).toBe(scene);
    }
    await follow(page, '#claims');
    expect(await page.title()).toContain('What people say');
    expect(complaints).toEqual([]);
  });
});
