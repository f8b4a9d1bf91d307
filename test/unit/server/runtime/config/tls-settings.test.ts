import { expect, test } from 'vitest';
import { ConfigEntries } from '../../../../../src/server/runtime/config/config-entries.ts';
import { readTlsSettings } from '../../../../../src/server/runtime/config/tls-settings.ts';
import { checkUnreadSettings } from '../../../../../src/server/runtime/config/unsupported-settings.ts';

test.each(['ssl.', 'ssl.quorum.'])(
  'the settings %s* mean what they mean to ZooKeeper 3.9',
  (prefix) => {
    const read = (...lines) => {
      const entries = new ConfigEntries(
        ['keyStore.location=a', ...lines].map((line) => prefix + line).join('\n'),
        'zoo.cfg',
      );
      const { oldest, newest } = readTlsSettings(entries, prefix).protocols;
      checkUnreadSettings(entries);
      return [oldest, newest, ...entries.warnings];
    };
    for (const name of ['TLS', 'TLSv1.3'])
      expect(read(`protocol=${name}`)).toEqual(['TLSv1.2', 'TLSv1.3']);
    expect(read('protocol=TLSv1.3', 'enabledProtocols=TLSv1.3')).toEqual(['TLSv1.3', 'TLSv1.3']);
    expect(read('allowReverseDnsLookup=false')[2]).toContain('TLS is on');
  },
);
