/** The playground in Chromium: every scene to its answer, and what a visitor can do with a scene. */
import { describe, expect, it } from 'vitest';
import { modelScenes } from '../../src/playground/model-scenes.ts';
import { scenes } from '../../src/playground/scenes.ts';
import { chromiumPath, explainSkip } from './chromium.ts';
import { expectToFit, HALF_A_SECOND, looks, until, usePlayground } from './playground-page.ts';

explainSkip();

describe.skipIf(chromiumPath === undefined)('the playground', () => {
  const { open, complaints } = usePlayground();

  for (const [index, scene] of scenes.entries()) {
    const look = looks[index % 2] as (typeof looks)[number];
    it(`${scene.id}, ${look.colorScheme}, ${look.viewport.width} px`, async () => {
      const page = await open(`#${scene.id}`, look);
      const { question, guesses } = scene.words.en;
      await expect.poll(() => page.locator('h1').textContent()).toBe(question);
      expect(await page.locator('#answer').textContent()).toBe('');
      // The lock scenes depend on exact timing, which a step before the guess must not change.
      if (scene.options.work !== undefined) await page.evaluate(HALF_A_SECOND);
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
      const log = await page.locator('#events').textContent();
      expect(log?.includes('OUT: ')).toBe(isOut);
      expect(log?.includes('Split brain')).toBe(scene.id === 'half-is-enough');
      const ruling = await page.locator('#call p').textContent();
      expect(ruling?.includes('Plain reads are not checked')).toBe(scene.id === 'old-read');
      await expectToFit(page, look);
      expect(complaints).toEqual([]);
    });
  }

  it('draws seven servers, and goes back a minute', async () => {
    const page = await open('');
    await page.selectOption('#pace', '1');
    await page.selectOption('#nodes', '7');
    await expect.poll(() => page.locator('.server').count()).toBe(7);

    // A step stops the play, so the next match moves by the steps alone.
    await page.click('#step');
    await page.selectOption('#nodes', '5');
    await page.evaluate(
      `for (let step = 0; step < 620; step++) document.getElementById('step').click()`,
    );
    const clock = page.locator('#clock');
    await expect.poll(() => clock.textContent()).toBe('70.0 s');
    await page.evaluate(`(() => {
      const cursor = document.getElementById('cursor');
      cursor.value = 10e6;
      cursor.dispatchEvent(new Event('input'));
      // An act in the past plays the match again up to there.
      document.querySelector('.server button').click();
    })()`);
    await expect.poll(() => clock.textContent()).toBe('10.0 s');
  });

  for (const scene of modelScenes) {
    it(scene.id, async () => {
      const page = await open(`#${scene.id}`, looks[1]);
      const { question, guesses } = scene.words.en;
      await expect.poll(() => page.locator('h1').textContent()).toBe(question);
      // A letter stops a server in a simulation, but a model has no servers.
      await page.keyboard.press('a');
      await page.click(`#guesses button >> nth=${scene.right}`);
      await until(page, '#answer', /^Right\. [^{}]{40,}$/);
      expect(await page.locator('#guesses [data-right]').textContent()).toBe(guesses[scene.right]);
      expect(await page.locator('#call strong').textContent()).toBe('IN');
      expect(await page.locator('#board svg .chosen').count()).toBeGreaterThan(1);
      await expectToFit(page, looks[1]);
      expect(complaints).toEqual([]);
    });
  }

  it('is a toy: stop, repair, cut, go back, by pointer and by keyboard', async () => {
    const page = await open('#kill-the-leader');
    await expect.poll(() => page.locator('#guesses button').count()).toBe(3);
    await page.click('#leave');
    const leader = () => page.locator('.server[data-state=leading] .letter').textContent();
    const first = await leader();
    await page.keyboard.press((first ?? '').toLowerCase());
    await until(page, '#events ol', /is elected leader for epoch 2/);
    expect(await leader()).not.toBe(first);
    expect(await page.locator('.server[data-state=dead] .letter').textContent()).toBe(first);

    await page.click('#repair');
    await until(page, '#events ol', /restarts/);
    await page.evaluate(HALF_A_SECOND);
    expect(await page.locator('.server[data-state=dead]').count()).toBe(0);

    await page.click('#tools label:has([value=set-clock])');
    await page.click('.server[data-state=following] button >> nth=0');
    await until(page, '#events ol', /clock is off by \+1 h/);
    await page.click('.client button >> nth=1');
    await page.click('#menu [value=cut-client]');
    await until(page, '.client >> nth=1', /cut off/);
    await page.click('#repair');
    await until(page, '#events ol', /clock is correct again/);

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
    expect(await page.locator('#nodes:focus').count()).toBe(1);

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
