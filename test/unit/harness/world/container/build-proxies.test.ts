import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildProxies } from '../../../../../src/harness/world/container/build-proxies.ts';
import { newFolder } from '../../../../support/stacks/run.ts';

test('variables are passed in both spellings, except for a proxy on loopback', () => {
  const environment = {
    DOCKER_CONFIG: newFolder(),
    HTTP_PROXY: 'http://proxy.invalid',
    https_proxy: 'http://me:word@127.0.0.1:7890',
    no_proxy: 'localhost',
  };
  expect(buildProxies('unix:///a', environment)).toEqual({
    http_proxy: 'http://proxy.invalid',
    HTTP_PROXY: 'http://proxy.invalid',
    no_proxy: 'localhost',
    NO_PROXY: 'localhost',
  });
});

test('the configuration of `docker` comes first, and in it the entry of the engine', () => {
  const environment = { DOCKER_CONFIG: newFolder(), HTTP_PROXY: 'variable.invalid' };
  const proxies = {
    default: { httpProxy: 'all.invalid' },
    'unix:///a': { httpProxy: 'a.invalid' },
  };
  writeFileSync(join(environment.DOCKER_CONFIG, 'config.json'), JSON.stringify({ proxies }));
  expect(buildProxies('unix:///a', environment).http_proxy).toBe('a.invalid');
  expect(buildProxies('unix:///b', environment).http_proxy).toBe('all.invalid');
});
