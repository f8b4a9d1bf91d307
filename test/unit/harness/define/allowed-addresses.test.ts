import { expect, test } from 'vitest';
import { allowedAddressesOf } from '../../../../src/harness/define/allowed-addresses.ts';

test('names, addresses and sockets are told apart', () => {
  expect(allowedAddressesOf('app', ['Bank.example:443', '[::1]:80', '/run/a:1'])).toEqual({
    tcp: [
      { host: 'bank.example', port: 443 },
      { host: '::1', port: 80 },
    ],
    sockets: ['/run/a:1'],
  });
});

test.for([['a:1'], [['a']], [['https://a:443']], [['a:0']], [['a:65536']], [['*:80']], [[80]]])(
  '%j is refused',
  ([given]) => {
    expect(() => allowedAddressesOf('app', given)).toThrow('must be a list of host:port');
  },
);
