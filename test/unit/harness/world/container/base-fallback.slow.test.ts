/** The choice of the base image on Linux, with a mock engine. It packs this host, which takes a second or two. */
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type Engine, findEngine } from '../../../../../src/harness/world/container/docker.ts';
import { canPackHost } from '../../../../../src/harness/world/container/image-base.ts';
import { prepareImages } from '../../../../../src/harness/world/container/images.ts';
import { MockEngine } from '../../../../support/container/mock-engine.ts';
import { newFolder } from '../../../../support/stacks/run.ts';

test.runIf(canPackHost())(
  'a failed build shows its output, and the packed base is used from then on',
  async () => {
    const host = join(newFolder(), 'engine.sock');
    const mock = new MockEngine({ lacksImages: true, brokenBase: 'node:26-slim' });
    await mock.listen(host);
    vi.stubEnv('UMPIRE_BASE_IMAGE', undefined);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      mock.close();
    });
    const engine = (await findEngine([{ source: 'the test', host }])) as Engine;
    const say = vi.fn();

    const images = await prepareImages(engine, {}, { say });
    expect(images.base).toMatch(/^umpire-base:/);
    expect(say).toHaveBeenCalledWith(expect.stringContaining('E: no mirror'), true);
    expect(await prepareImages(engine, {}, {})).toEqual(images);
    expect(mock.buildArguments.map(({ BASE_IMAGE }) => BASE_IMAGE)).toEqual([
      'node:26-slim',
      images.base,
    ]);
    // A base that the user names is never replaced.
    await expect(prepareImages(engine, {}, { base: 'node:26-slim' })).rejects.toThrow(
      'E: no mirror',
    );
  },
);
