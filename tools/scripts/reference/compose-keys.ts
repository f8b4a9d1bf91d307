/** The reference of Compose's keys, from the table that a run applies. */
import { KEY_RULES } from '../../../src/harness/world/container/compose/compose-keys.ts';
import { code, page, table } from './markdown.ts';

export function composePage(): string {
  const rows = KEY_RULES.map(({ kind, keys, when, text }) => [
    keys.map((key) => code(key.replace('services.*.', ''))).join(', '),
    when === undefined ? 'any' : code(when.source),
    kind,
    text,
  ]);
  return page('Compose file keys', [
    [
      'When you [test a Compose file](../guides/test-a-compose-file.md), Umpire runs an isolated copy of its services.',
      'This page shows how Umpire handles each key of the file. There are five kinds of handling:',
      '',
      '* `harmless`: Umpire uses the key unchanged.',
      '* `rewritten`: Umpire adapts the key to the isolated copy, and the key keeps its meaning.',
      '* `replaced`: Umpire uses its own setting instead, and prints a warning.',
      '* `granted`: the key gives access to the host, so the service needs the label `umpire.host-access: allow`.',
      '  A service key that is not in the table needs this label too.',
      '* `refused`: Umpire stops with an error. The table says what to change.',
      '',
      'The first row that matches both the key and its value applies. Keys that begin with `x-` are ignored.',
      'Keys without a prefix are service keys, except for the top-level keys `name`, `version`, `include` and, in the last row, `models`.',
    ].join('\n'),
    table(['Keys', 'Values', 'Handling', 'Effect or fix'], rows),
  ]);
}
