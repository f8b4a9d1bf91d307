/** The playground in Chromium: the same matches as in Node.js, every scene to its answer, and what a visitor can do. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Act } from '../../src/playground/acts.ts';
import { formatLink } from '../../src/playground/link.ts';
import { Match } from '../../src/playground/match.ts';
import { modelScenes } from '../../src/playground/model-scenes.ts';
import { buildPlayground } from '../../src/playground/page.ts';
import { scenes } from '../../src/playground/scenes.ts';
import { chromiumPath, explainSkip, launch } from './chromium.ts';
import { threadTimer } from './thread-time.ts';

explainSkip();

const SIZE_MAX = 1_000_000;
/** Then two frames: the umpire answers from its own thread. */
const HALF_A_SECOND = `(async () => {
  for (let step = 0; step < 5; step++) document.getElementById('step').click();
  for (let frame = 0; frame < 2; frame++) await new Promise((resolve) => requestAnimationFrame(resolve));
})()`;
const looks = [
  { colorScheme: 'light', viewport: { width: 1360, height: 850 } },
  { colorScheme: 'dark', viewport: { width: 400, height: 850 } },
] as const;

describe.skipIf(chromiumPath === undefined)('the playground', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-playground-'));
  const file = join(folder, 'index.html');
  const address = pathToFileURL(file).href;
  const complaints: string[] = [];
  const pages = new Map<(typeof looks)[number], Page>();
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

  async function open(fragment: string, look: (typeof looks)[number] = looks[0]): Promise<Page> {
    complaints.length = 0;
    const known = pages.get(look);
    if (known !== undefined) {
      // The page notices that its address has changed. It has not where a test runs a second time.
      if (known.url() === address + fragment) await known.reload();
      else await known.goto(address + fragment);
      return known;
    }
    const context = await browser.newContext(look);
    const page = await context.newPage();
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(String(error)));
    page.on('request', (request) => {
      const url = request.url();
      if (!url.startsWith(address) && !/^(data|blob):/.test(url)) complaints.push(url);
    });
    await page.goto(address + fragment);
    await page.waitForSelector('html[data-ready]');
    pages.set(look, page);
    return page;
  }

  /** Plays on, half a second of the match at a time, until the element's text matches. */
  async function until(page: Page, selector: string, pattern: RegExp): Promise<void> {
    const text = () => page.locator(selector).first().textContent();
    for (let round = 0; round < 50 && !pattern.test((await text()) ?? ''); round++) {
      await page.evaluate(HALF_A_SECOND);
    }
    expect(await text()).toMatch(pattern);
  }

  /** In every look the page has its width, and its colours differ. Then it looks as before. */
  async function expectToFit(page: Page, look: (typeof looks)[number]): Promise<void> {
    const others = looks.filter((one) => one !== look);
    const colors = new Set<string>();
    for (const { colorScheme, viewport } of [...others, look]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize(viewport);
      // Servers need some frames to move to their new places.
      const overflow = 'document.documentElement.scrollWidth - innerWidth';
      await expect.poll(() => page.evaluate<number>(overflow)).toBeLessThanOrEqual(0);
      colors.add(await page.evaluate('getComputedStyle(document.body).backgroundColor'));
    }
    expect(colors.size).toBe(looks.length);
  }

  for (const [index, scene] of scenes.entries()) {
    const look = looks[index % 2] as (typeof looks)[number];
    it(`${scene.id}, ${look.colorScheme}, ${look.viewport.width} px`, async () => {
      const page = await open(`#${scene.id}`, look);
      const { question, guesses } = scene.words.en;
      await expect.poll(() => page.locator('h1').textContent()).toBe(question);
      expect(await page.locator('#answer').textContent()).toBe('');
      await page.click(`#guesses button >> nth=${scene.right}`);
      // A brace would be a fact that is missing.
      await until(page, '#answer', /^Right\. [^{}]{40,}$/);
      expect(await page.locator('#guesses [data-right]').textContent()).toBe(guesses[scene.right]);
      const isOut = scene.bug !== undefined || scene.options.work === 'unfenced-lock';
      const verdict = isOut ? 'OUT' : 'IN';
      expect(await page.locator('#call strong').textContent()).toBe(verdict);
      const evidence = await page.locator('#call li').count();
      if (isOut) expect(evidence).toBeGreaterThan(1);
      else expect(evidence).toBe(0);
      await expectToFit(page, look);
      expect(complaints).toEqual([]);
    });
  }

  for (const scene of modelScenes) {
    it(scene.id, async () => {
      const page = await open(`#${scene.id}`, looks[1]);
      const { question, guesses } = scene.words.en;
      await expect.poll(() => page.locator('h1').textContent()).toBe(question);
      await page.click(`#guesses button >> nth=${scene.right}`);
      await until(page, '#answer', /^Right\. [^{}]{40,}$/);
      expect(await page.locator('#guesses [data-right]').textContent()).toBe(guesses[scene.right]);
      expect(await page.locator('#call strong').textContent()).toBe('IN');
      expect(await page.locator('#board svg .chosen').count()).toBeGreaterThan(1);
      await expectToFit(page, looks[1]);
      expect(complaints).toEqual([]);
    });
  }

  it('replays a link of Node.js exactly, and refuses one of another build', async () => {
    const options = { seed: 'c0ffee', nodes: 6 };
    const acts: readonly Act[] = [
      { atUs: 8_000_001, do: 'kill', node: 5 },
      { atUs: 11_234_567, do: 'cut', nodes: [1, 2] },
      { atUs: 14_000_000, do: 'start', node: 5 },
    ];
    const match = new Match(options, acts);
    const untilUs = 18_765_432;
    match.advance(untilUs);
    const shared = { options, bug: undefined, acts, untilUs, hash: match.hash, build: '01234567' };
    const page = await open(formatLink(shared));
    await expect.poll(() => page.locator('#nodes').inputValue()).toBe('6');
    await page.click('#share');
    expect(new URL(page.url()).hash).toContain(`hash=${match.hash}`);

    await open(formatLink({ ...shared, hash: '0123456789abcdef' }));
    const lead = page.locator('#lead');
    await expect.poll(() => lead.textContent()).toContain('a match of build 01234567');
  });

  it('is a toy: stop, repair, cut, go back, by pointer and by keyboard', async () => {
    const page = await open('#kill-the-leader');
    await expect.poll(() => page.locator('#guesses button').count()).toBe(3);
    await page.click('#leave');
    const leader = () => page.locator('.server[data-state=leading] .letter').textContent();
    const first = await leader();
    await page.keyboard.press((first ?? '').toLowerCase());
    await until(page, '#events ol', /is elected, the leader of epoch 2/);
    expect(await leader()).not.toBe(first);
    expect(await page.locator('.server[data-state=dead] .letter').textContent()).toBe(first);

    await page.click('#repair');
    await until(page, '#events ol', /starts again/);
    await page.evaluate(HALF_A_SECOND);
    expect(await page.locator('.server[data-state=dead]').count()).toBe(0);

    await page.click('#tools label:has([value=set-clock])');
    await page.click('.server[data-state=following] button >> nth=0');
    await until(page, '#events ol', /clock is set wrong by \+1 h/);
    await page.click('.client button >> nth=1');
    await page.click('#menu [value=cut-client]');
    await until(page, '.client >> nth=1', /cut off/);
    await page.click('#repair');
    await until(page, '#events ol', /clock is right again/);

    await page.click('#tools label:has([value=cut])');
    await page.click('.server[data-state=following] button >> nth=0');
    await until(page, '.side >> nth=1', /^0 %/);

    const clock = async () => Number.parseFloat((await page.locator('#clock').textContent()) ?? '');
    const before = await clock();
    await page.locator('#cursor').focus();
    await page.keyboard.press('Home');
    await expect.poll(clock).toBeLessThan(before);
    expect(await page.locator('#play').textContent()).toBe('Play');
    expect(complaints).toEqual([]);
  });

  it('keeps the place of the keyboard where the page changes', async () => {
    const page = await open('');
    const focused = () => page.evaluate<string>('document.activeElement.textContent');
    const { title, guesses } = scenes[0]!.words.en;
    await page.locator('#questions button').first().focus();
    expect(await focused()).toBe(title);
    await page.keyboard.press('Enter');
    await page.keyboard.press('Tab');
    expect(await focused()).toBe(guesses[0]);

    await page.locator('#leave').focus();
    await page.keyboard.press('Enter');
    await page.keyboard.press('Tab');
    expect(await focused()).toBe(title);

    const client = page.locator('.client button').first();
    for (const key of ['Escape', 'Enter']) {
      await client.focus();
      await page.keyboard.press('Enter');
      expect(await page.locator('#menu button:focus').count()).toBe(1);
      await page.keyboard.press(key);
      expect(await page.locator('#menu').isHidden()).toBe(true);
      expect(await page.locator('.client button:focus').count()).toBe(1);
    }

    await page.locator('.server button').first().click();
    await page.evaluate(HALF_A_SECOND);
    const moment = page.locator('#events button').last();
    await moment.focus();
    const time = await focused();
    await page.keyboard.press('Enter');
    await expect.poll(() => page.locator('#events .later').count()).toBeGreaterThan(0);
    expect(await focused()).toBe(time);
    expect(complaints).toEqual([]);
  });

  it('shows the servers after a guess, also on a phone', async () => {
    const page = await open('', looks[1]);
    await page.locator('#questions button').last().scrollIntoViewIfNeeded();
    await page.locator('#questions button').first().click();
    await page.locator('#guesses button').first().click();
    const top = 'document.getElementById("match").getBoundingClientRect().top';
    expect(await page.evaluate(top)).toBeGreaterThanOrEqual(0);
  });

  it('opens in 2 s, draws seven servers at 30 frames a second, and goes back a minute in 1 s', async () => {
    const context = await browser.newContext(looks[0]);
    const page = await context.newPage();
    const spentMs = await threadTimer(page);
    const loading = async (): Promise<void> => {
      await page.goto(address);
      await page.waitForSelector('html[data-ready]');
    };
    expect(await spentMs(loading)).toBeLessThan(2000);

    await page.selectOption('#nodes', '7');
    await page.selectOption('#pace', '1');
    const frames = 30;
    const drawingMs = await spentMs(() =>
      page.evaluate(`(async () => {
        for (let frame = 0; frame < ${frames}; frame++) await new Promise((resolve) => requestAnimationFrame(resolve));
      })()`),
    );
    expect(drawingMs / frames).toBeGreaterThan(0);
    expect(drawingMs / frames).toBeLessThan(1000 / 30);

    await page.selectOption('#nodes', '5');
    await page.evaluate(
      `for (let step = 0; step < 620; step++) document.getElementById('step').click()`,
    );
    const clock = page.locator('#clock');
    await expect.poll(() => clock.textContent()).toMatch(/^70\.\d s$/);
    const goingBackMs = await spentMs(() =>
      page.evaluate(`(() => {
        const cursor = document.getElementById('cursor');
        cursor.value = 10e6;
        cursor.dispatchEvent(new Event('input'));
        // A deed in the past plays the match again up to there.
        document.querySelector('.server button').click();
      })()`),
    );
    await expect.poll(() => clock.textContent()).toBe('10.0 s');
    expect(goingBackMs).toBeLessThan(1000);
    await context.close();
  });

  it('keeps the language on the way to the claims and back', async () => {
    const page = await open('?lang=zh#mend');
    await expect.poll(() => page.locator('h1').textContent()).toContain('网络');
    const claims = page.locator('#claims');
    expect(await claims.getAttribute('href')).toMatch(/claims\.html\?lang=zh$/);
    await page.click('#language');
    expect(await claims.getAttribute('href')).toMatch(/claims\.html\?lang=en$/);
    expect(new URL(page.url()).search).toBe('?lang=en');
    expect(new URL(page.url()).hash).toBe('#mend');
  });
});
