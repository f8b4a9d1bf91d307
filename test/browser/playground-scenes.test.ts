/** The playground in Chromium: every scene of servers to its answer. */
import { describe, expect, it } from 'vitest';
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
});
