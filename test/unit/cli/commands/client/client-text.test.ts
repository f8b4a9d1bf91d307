import { expect, it } from 'vitest';
import { ZkError } from '../../../../../src/api/client.ts';
import {
  aclText,
  hexDump,
  parseAcl,
  readableText,
  refusalText,
  wordsOf,
} from '../../../../../src/cli/commands/client/client-text.ts';

it('cuts a line into words', () => {
  expect(wordsOf('  create /a "two words"  \'and "more"\' ')).toEqual([
    'create',
    '/a',
    'two words',
    'and "more"',
  ]);
  expect(wordsOf('set /a ""')).toEqual(['set', '/a', '']);
  expect(wordsOf(`set /a it's`)).toEqual(['set', '/a', `it's`]);
  for (const line of ['set /a "open', 'set /a "one"two'])
    expect(() => wordsOf(line)).toThrow(/quote/);
});

it('reads access lists as it prints them', () => {
  const acl = parseAcl('world:anyone:r,digest:ann:aGFzaA==:cdrwa');
  expect(acl).toEqual([
    { perms: 1, id: { scheme: 'world', id: 'anyone' } },
    { perms: 31, id: { scheme: 'digest', id: 'ann:aGFzaA==' } },
  ]);
  expect(aclText(acl)).toBe("'world,'anyone\n: r\n'digest,'ann:aGFzaA==\n: cdrwa");
  expect(parseAcl('auth::ad')).toEqual([{ perms: 24, id: { scheme: 'auth', id: '' } }]);
  for (const text of ['', 'world:anyone', 'world:anyone:x', 'world:anyone:r,']) {
    expect(() => parseAcl(text)).toThrow(/access list/);
  }
});

it('does not send binary data to a terminal', () => {
  expect(readableText(new TextEncoder().encode('zwei\n\tWörter'))).toBe('zwei\n\tWörter');
  expect(readableText(new Uint8Array([27, 91, 50, 74]))).toBeUndefined();
  expect(readableText(new Uint8Array([255]))).toBeUndefined();
  const rows = hexDump(Uint8Array.from({ length: 18 }, (_, at) => at + 60)).split('\n');
  expect(rows[0]).toBe(
    '00000000  3c 3d 3e 3f 40 41 42 43 44 45 46 47 48 49 4a 4b  <=>?@ABCDEFGHIJK',
  );
  expect(rows[1]).toMatch(/^00000010 {2}4c 4d +LM$/);
});

it.each([
  ['NewConfigNoQuorum', /start the new servers first/],
  ['ReconfigInProgress', /try again/],
  ['QuotaExceeded', /listquota.*: \/app$/],
  ['EphemeralOnLocalSession', /localSessionsUpgradingEnabled/],
] as const)('explains %s', (code, text) => {
  expect(refusalText(new ZkError(code, true, { path: '/app' }))).toMatch(text);
});
