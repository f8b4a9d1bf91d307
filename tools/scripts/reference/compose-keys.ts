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
  return page('The keys of a Compose file', [
    [
      '[A run of a Compose file](../guides/test-a-compose-file.md) treats each key by the first row that fits it.',
      'A key without a prefix belongs to a service, except `name`, `version`, `include` and the last `models`.',
      'A `rewritten` key keeps its meaning. A warning names each `replaced` key.',
      'A `granted` key, and any key of a service that is not listed, needs the label `umpire.host-access: allow` on that service.',
      'Keys that begin with `x-` are ignored.',
    ].join('\n'),
    table(['keys', 'values', 'kind', 'effect or remedy'], rows),
  ]);
}
