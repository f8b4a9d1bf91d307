/** Reads the certificates and keys of this server for node:tls, and again when their files change. */
import { readFileSync, unwatchFile, watchFile } from 'node:fs';
import type { SecureContextOptions } from 'node:tls';
import { messageOf } from '../../../base/thrown.ts';
import { nodeTls } from '../late-modules.ts';
import type { ServerLog } from '../logging/log.ts';
import { ServerExitCode, StartupError } from '../startup-error.ts';
import { readPkcs12 } from './pkcs12.ts';
import type { StoreFile, TlsSettings } from './settings.ts';

/** How often the files are compared with what was read. */
const WATCH_MS = 1000;
const JAVA_KEY_STORE = 'feedfeed';

/** OpenSSL adds the reason to its errors. Their message is a line of its log. */
export function reasonOf(error: unknown): string {
  return (error as { readonly reason?: string } | undefined)?.reason ?? messageOf(error);
}

/** Throws a StartupError if a file cannot be used. */
export function readIdentity(settings: TlsSettings): SecureContextOptions {
  const { keyStore, trustStore, protocols, ciphers } = settings;
  const options = {
    ...guarded(keyStore, readKeyStore),
    ...(trustStore === undefined ? {} : { ca: guarded(trustStore, readTrustStore) }),
    minVersion: protocols.oldest,
    maxVersion: protocols.newest,
    ...(ciphers === undefined ? {} : { ciphers }),
    // As in Java, each certificate of the trust store counts, also one that another authority has signed.
    allowPartialTrustChain: true,
  };
  guarded(keyStore, () => nodeTls().createSecureContext(options));
  return options;
}

/** Calls `changed` with what the files contain from now on. Returns a function that ends this. */
export function watchIdentity(
  settings: TlsSettings,
  log: ServerLog,
  changed: (identity: SecureContextOptions) => void,
): () => void {
  const files = [settings.keyStore, settings.trustStore].flatMap((store) => store?.file ?? []);
  const read = (): void => {
    try {
      changed(readIdentity(settings));
      log.write('info', 'the certificates were read again', { files });
    } catch (error) {
      // Perhaps only one of two files was replaced so far. The change of the other one comes here too.
      if (!(error instanceof StartupError)) throw error;
      log.write('warn', `${error.message}; the old certificates stay in use`, {
        why: error.why,
        do: error.whatToDo,
      });
    }
  };
  for (const file of files) watchFile(file, { interval: WATCH_MS, persistent: false }, read);
  return () => {
    for (const file of files) unwatchFile(file, read);
  };
}

function readKeyStore({ file, password }: StoreFile): SecureContextOptions {
  const bytes = readFileSync(file);
  const passphrase = password === '' ? {} : { passphrase: password };
  if (isPem(bytes)) return { cert: bytes, key: bytes, ...passphrase };
  const options = { pfx: bytes, ...passphrase };
  try {
    nodeTls().createSecureContext(options);
    return options;
  } catch (error) {
    // OpenSSL 3 lacks RC2, with which Java 8 encrypts.
    if (!/unsupported/i.test(messageOf(error))) throw error;
    const { certificates, keys } = readPkcs12(bytes, password, true);
    if (keys[0] === undefined) throw new Error('the file contains no private key');
    return { cert: certificates.join(''), key: keys[0] };
  }
}

function readTrustStore({ file, password }: StoreFile): string[] {
  const bytes = readFileSync(file);
  const found = isPem(bytes)
    ? (bytes.toString('latin1').match(/-----BEGIN (\w+ )?CERTIFICATE-----[^-]+-----END.*/g) ?? [])
    : readPkcs12(bytes, password, false).certificates;
  if (found.length === 0) throw new Error('the file contains no certificate');
  return found;
}

function isPem(bytes: Buffer): boolean {
  if (bytes.toString('hex', 0, 4) === JAVA_KEY_STORE) throw new JavaFormatError();
  return bytes.includes('-----BEGIN ');
}

class JavaFormatError extends Error {
  override readonly message = 'it has the format JKS, which only Java reads';
}

function guarded<Result>(store: StoreFile, read: (store: StoreFile) => Result): Result {
  try {
    return read(store);
  } catch (error) {
    const { file } = store;
    throw new StartupError('TLS_FILES', ServerExitCode.badInvocation, {
      what: `a file for TLS cannot be used (${file})`,
      why: reasonOf(error),
      whatToDo:
        error instanceof JavaFormatError
          ? `convert it: keytool -importkeystore -srckeystore ${file} -destkeystore ${file}.p12 -deststoretype PKCS12`
          : 'a key store needs a certificate and its private key, a trust store certificates, in PEM or in PKCS #12 ' +
            'with a MAC of SHA-1, SHA-256, SHA-384 or SHA-512; ' +
            'see that the password belongs to the file',
    });
  }
}
