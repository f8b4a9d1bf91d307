import { expect, it } from 'vitest';
import type { ServerConfig } from '../../../../../src/server/core/context/config.ts';
import { limitsPath, statsPath } from '../../../../../src/wire/quota.ts';
import { type RigClient, ServerRig } from '../../../../support/server/server-rig.ts';

const bytesOf = (text: string) => new TextEncoder().encode(text);
const create = (client: RigClient, path: string, text = '') =>
  client.ask({ op: 'create', path, data: bytesOf(text), mode: 'persistent' });

function withQuota(limits: string, config: Partial<ServerConfig>) {
  const client = new ServerRig(config).connect();
  for (const path of ['/q', '/zookeeper/quota/q']) create(client, path);
  create(client, limitsPath('/q'), limits);
  create(client, statsPath('/q'));
  return client;
}

const countsOf = (client: RigClient) =>
  new TextDecoder().decode(
    client.ask({ op: 'getData', path: statsPath('/q') }).data ?? new Uint8Array(0),
  );

it('a hard limit refuses writes if quotas are enforced', () => {
  const client = withQuota('countHardLimit=2,byteHardLimit=4', { isQuotaEnforced: true });
  create(client, '/q/a', 'abcd');
  expect(() => create(client, '/q/b')).toThrow('QuotaExceeded');
  const setData = (text: string) =>
    client.ask({ op: 'setData', path: '/q/a', data: bytesOf(text), version: -1 });
  expect(() => setData('abcde')).toThrow('QuotaExceeded');
  setData('abc');
  create(client, '/other');
  expect(countsOf(client)).toBe('count=2,bytes=3');
});

it.each([
  ['count=1,bytes=0', true],
  ['countHardLimit=1', false],
])('%s refuses nothing if quotas are enforced: %s', (limits, isQuotaEnforced) => {
  const client = withQuota(limits, { isQuotaEnforced });
  create(client, '/q/a', 'abc');
  expect(countsOf(client)).toBe('count=2,bytes=3');
});

it('a client cannot overwrite the counts', () => {
  const client = withQuota('count=5', {});
  const data = bytesOf('count=9,bytes=9');
  expect(() => client.ask({ op: 'setData', path: statsPath('/q'), data, version: -1 })).toThrow(
    'BadArguments',
  );
  expect(countsOf(client)).toBe('count=1,bytes=0');
});
