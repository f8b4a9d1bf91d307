import { expect, test } from 'vitest';
import { mysqlMeaningOf } from '../../../../src/systems/services/mysql-meaning.ts';

test.each([
  [
    "SELECT IFNULL(`t1`.`a`, 0) FROM `app`.`t1` WHERE b = 'it\\'s; update' /* trace 9 */",
    'SELECT IFNULL(`t1`.`a`, ?) FROM `app`.`t1` WHERE b = ?',
    'read',
    ['t1'],
  ],
  [
    'INSERT INTO a VALUES (-1, NULL, "x"), (2.5, true, X\'0f\') ON DUPLICATE KEY UPDATE n = 1',
    'INSERT INTO a VALUES (?) ON DUPLICATE KEY UPDATE n = ?',
    'write',
    ['a'],
  ],
  ['UPDATE IGNORE a SET n = n - 1', 'UPDATE IGNORE a SET n = n - ?', 'write', ['a']],
  ["REPLACE INTO a VALUES ('cut off", 'REPLACE INTO a VALUES (?', 'write', ['a']],
  ["SELECT GET_LOCK('a', 5)", 'SELECT GET_LOCK(?)', 'write', undefined],
  ['SELECT @@version_comment LIMIT 1', 'SELECT @@version_comment LIMIT ?', 'control', []],
  ['START TRANSACTION', 'START TRANSACTION', 'control', []],
  ['commit', 'commit', 'commit', []],
])('%s', (sql, name, effect, data) => {
  expect(mysqlMeaningOf(sql)).toEqual({ name, effect, data });
});
