import type { Page } from 'playwright-core';

/** Measures the time that the page's thread needs for some work, and not the time that passes: the host may be busy. */
export async function threadTimer(
  page: Page,
): Promise<(work: () => Promise<unknown>) => Promise<number>> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const totalMs = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
  };
  return async (work) => {
    const beforeMs = await totalMs();
    await work();
    return (await totalMs()) - beforeMs;
  };
}
