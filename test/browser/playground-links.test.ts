/** The playground in Chromium, from a first visit: the controls show what runs, and a copied link opens the same state. */
import type { Page } from 'playwright-core';
import { afterEach, describe, expect, it } from 'vitest';
import { formatLink, parseLink } from '../../src/playground/link.ts';
import { Match } from '../../src/playground/match.ts';
import { chromiumPath, explainSkip } from './chromium.ts';
import { HALF_A_SECOND, until, usePlayground } from './playground-page.ts';

explainSkip();

/** What a visitor sees, apart from notices. */
const SHOWN = `(async () => {
  await new Promise((resolve) => requestAnimationFrame(resolve));
  const all = (selector) => [...document.querySelectorAll(selector)];
  return {
    settings: all('#setup select').map((select) => select.value),
    texts: all('h1, #answer, #call, #clock, #events, #guesses [aria-pressed=true]').map((one) => one.textContent),
    picture: all('.lecture #board, body:not(.lecture) .spot').map((one) => one.textContent),
  };
})()`;

describe.skipIf(chromiumPath === undefined)('the playground', () => {
  const { address, visit, complaints } = usePlayground();
  let page: Page;

  /** With reduced motion the page starts paused, so that time passes only when the test wants it to. */
  async function firstVisit(fragment = '', permissions = ['clipboard-write']): Promise<void> {
    const viewport = { width: 1366, height: 650 };
    const options = { viewport, permissions, locale: 'en', reducedMotion: 'reduce' } as const;
    page = await visit(address + fragment, options);
  }

  afterEach(async () => {
    await page.context().close();
    expect(complaints.splice(0)).toEqual([]);
  });

  const text = (selector: string): Promise<string | null> => page.locator(selector).textContent();
  const settings = async (): Promise<string[]> =>
    (await page.evaluate<{ settings: string[] }>(SHOWN)).settings;

  /** Copies the link, loads it in a fresh page, and returns it. */
  async function expectLinkToOpenTheSame(): Promise<string> {
    await page.click('#share');
    await expect.poll(() => text('#call p')).not.toContain('Checking');
    const shown = await page.evaluate(SHOWN);
    const link = page.url();
    await page.reload();
    await page.waitForSelector('html[data-ready]');
    await expect.poll(() => page.evaluate(SHOWN)).toEqual(shown);
    expect(await text('#notice')).not.toMatch(/differs|incomplete/);
    expect(await text('#play')).toBe('Play');
    return link;
  }

  it('runs the workload that it shows, and shares it, also when paused or rewound', async () => {
    await firstVisit();
    expect(await settings()).toEqual(['5', 'register', '']);
    expect(await page.locator('#store').isHidden()).toBe(true);
    for (const selector of ['#setup', '#events li >> nth=0', '#questions li >> nth=0']) {
      const box = await page.locator(selector).boundingBox();
      expect(box && box.y + box.height, selector).toBeLessThan(650);
    }
    await page.click('.server button >> nth=0');
    await expect.poll(() => page.locator('.server[data-state=dead]').count()).toBe(1);
    const link = await expectLinkToOpenTheSame();
    expect(parseLink(link)?.options.work).toBe('register');

    await page.evaluate(HALF_A_SECOND);
    await page.click('#events li:has-text("stops") button');
    await expect.poll(() => text('#clock')).toBe('8.0 s');
    await expectLinkToOpenTheSame();
  });

  it('shares a scene with its guess and answer, and keeps the settings in both languages', async () => {
    await firstVisit();
    await page.click('#questions button:has-text("half counts")');
    await page.click('#guesses button >> nth=0');
    await until(page, '#answer', /^Not quite\. .*split brain/);
    await page.click('#step');
    await expectLinkToOpenTheSame();
    await page.click('#language');
    expect(await text('#answer')).toContain('脑裂');
    expect(await settings()).toEqual(['4', 'register', 'half-is-enough']);
  });

  it('shares a step of a Paxos scene', async () => {
    await firstVisit();
    await page.click('#questions button:has-text("Paxos") >> nth=-1');
    await page.click('#step');
    await expectLinkToOpenTheSame();
    expect(await page.locator('#board').isVisible()).toBe(true);
  });

  it('drops the faults and the address of a scene that the visitor leaves', async () => {
    await firstVisit('#one-more-and-one-more');
    // Both clicks are in one task, so that no time passes between them.
    await page.evaluate(
      `for (const one of ['#guesses button', '#leave']) document.querySelector(one).click()`,
    );
    await page.evaluate(HALF_A_SECOND);
    expect(await text('#events')).not.toContain('stops');
    expect(page.url()).toBe(address);
  });

  it('says whether the link was copied', async () => {
    await firstVisit();
    await page.click('#share');
    await expect.poll(() => text('#copied')).toBe('The link is copied.');
    await page.evaluate(
      `navigator.clipboard.writeText = () => Promise.reject(new Error('denied')); 0`,
    );
    await page.click('#share');
    await expect.poll(() => text('#copied')).toContain('from the address bar');
  });

  it('opens the links of Node.js and of earlier releases, and explains a damaged link', async () => {
    const options = { seed: '5eed', nodes: 3, work: 'unfenced-lock' } as const;
    const acts = [{ atUs: 8_500_000, do: 'kill', node: 3 }] as const;
    const match = new Match(options, acts);
    match.advance(12_000_000);
    // The format of 0.4.0, with the empty `work` of a first visit.
    const released = (hash: string): string =>
      `#build=01234567&nodes=3&seed=5eed&work=&until=12000000&hash=${hash}&acts=8500000.kill.3`;
    await firstVisit(released(match.hash));
    expect(await text('#notice')).toContain('Paused at the moment of the link');
    expect(await text('#clock')).toBe('12.0 s');
    expect(await settings()).toEqual(['3', 'unfenced-lock', '']);

    await page.goto(address + released('0123456789abcdef'));
    await expect.poll(() => text('#notice')).toContain('another version');
    await expect.poll(() => text('#events')).toMatch(/C.* stops/);

    const shared = { options, bug: undefined, acts, untilUs: match.nowUs, hash: match.hash };
    await page.goto(address + formatLink({ ...shared, build: '01234567' }).slice(0, -20));
    await expect.poll(() => text('#notice')).toContain('incomplete');
  });
});
