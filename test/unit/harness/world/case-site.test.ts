import { expect, test, vi } from 'vitest';
import { CaseSite } from '../../../../src/harness/world/programs/case-site.ts';
import { outsidePromises } from '../../../support/setup/outside-promises.ts';

test.each([
  [1e6, 'Error', 'Look for an endless loop'],
  [0, 'ChoiceError', 'less busy machine'],
])('a callback that is ended after %i µs of processor time gives an %s', async (us, name, text) => {
  let user = 0;
  vi.spyOn(process, 'threadCpuUsage').mockImplementation(() => {
    user += us;
    return { user, system: 0 };
  });
  const endless = () => {
    for (;;);
  };
  const run = () => {
    const site = new CaseSite({ seed: '1', callbackLimitMs: 10 });
    site.run(site.addComputer('server'), endless, 1000, () => 'late');
  };
  await expect(outsidePromises(run)).rejects.toMatchObject({
    name,
    message: expect.stringContaining(text),
  });
});
