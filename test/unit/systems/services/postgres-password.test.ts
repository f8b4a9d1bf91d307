/** The `pg` package is the reference for MD5. test/container/compose-databases.test.ts logs in to a server by SCRAM. */
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { passwordAnswers } from '../../../../src/systems/services/postgres-password.ts';

const { postgresMd5PasswordHash } = createRequire(import.meta.url)('pg/lib/crypto/utils.js');

test('the answer to a request for MD5 is that of pg', async () => {
  const salt = Buffer.from([1, 200, 3, 4]);
  const answer = passwordAnswers('shop', 'süß')(Buffer.from([0, 0, 0, 5, ...salt]));
  expect(answer).toBe(`${await postgresMd5PasswordHash('shop', 'süß', salt)}\0`);
});

test('an unknown method is an error', () => {
  expect(passwordAnswers('shop', '')(Buffer.from([0, 0, 0, 7]))).toBeInstanceOf(Error);
});
