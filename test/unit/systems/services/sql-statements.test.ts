import { expect, test } from 'vitest';
import { splitSql } from '../../../../src/systems/services/sql-statements.ts';

test.each([
  [`SELECT ';', ";", E'\\';', 'a\\';`],
  ['SELECT 1 /* ; /* ; */ ; */ -- ;\n, a$b$;'],
  ['DO $a$ SELECT $$;$$; $a$;'],
  ['CREATE RULE a AS ON INSERT TO b DO (NOTIFY a; NOTIFY b);'],
  ['CREATE FUNCTION f() BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END; SELECT 2; END;'],
])('%s is one statement', (text) => {
  expect(splitSql(`BEGIN; ${text} END`).map((one) => one.text)).toEqual(['BEGIN;', text, 'END']);
});

test.each(['\n', '\r\n'])('a dump with %j has its lines, commands and rows', (end) => {
  const lines = [
    '\ufeff-- a dump',
    '\\restrict k',
    '',
    'COPY a (b) FROM stdin;',
    "it's;",
    '\\.',
    'COPY c FROM stdin;',
    '\\.',
    'END;',
  ];
  expect(splitSql(lines.join(end))).toEqual([
    { line: 2, text: '\\restrict k' },
    { line: 4, text: 'COPY a (b) FROM stdin;', rows: `it's;${end}` },
    { line: 7, text: 'COPY c FROM stdin;', rows: '' },
    { line: 9, text: 'END;' },
  ]);
});
