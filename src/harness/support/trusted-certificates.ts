/** The files and variables with which the programs of a node trust further authorities, through their usual settings. */
import { createHash, X509Certificate } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

type Variables = Readonly<Record<string, string | undefined>>;

/** Has the further authorities, and the usual ones if they were given. */
export const BUNDLE = 'bundle.pem';
/** The lists of Debian and of Red Hat. libcurl reads no variable. */
export const SYSTEM_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
];
const OWN = 'authorities.pem';
const STORE = 'authorities.jks';
const STORE_PASSWORD = 'changeit';

/** Many Python libraries bring a list of authorities, and ignore all variables. Importing `ssl` here would break gevent. */
const PYTHON = `"""Makes each TLS client of this process trust the certificates of Umpire."""
import os
import sys

FOLDER = os.path.dirname(__file__)


def add_authorities(ssl):
    load = ssl.SSLContext.load_verify_locations

    def load_verify_locations(self, *args, **options):
        load(self, *args, **options)
        load(self, f'{FOLDER}/${OWN}')

    ssl.SSLContext.load_verify_locations = load_verify_locations


class Finder:
    def find_spec(self, name, path=None, target=None):
        if name != 'ssl':
            return None
        from importlib.machinery import PathFinder
        spec = PathFinder.find_spec(name)
        run = spec.loader.exec_module

        def exec_module(module):
            run(module)
            add_authorities(module)

        spec.loader.exec_module = exec_module
        return spec


sys.meta_path.insert(0, Finder())
# This file hides the next one of its name.
own = sys.modules.pop(__name__)
sys.path.remove(FOLDER)
try:
    __import__(__name__)
except ModuleNotFoundError as error:
    if error.name != __name__:
        raise
finally:
    sys.modules['umpire_authorities'] = own
    sys.modules.setdefault(__name__, own)
`;

function number(value: number, sizeBytes: 2 | 4): Buffer {
  const bytes = Buffer.alloc(sizeBytes);
  bytes.writeUIntBE(value, 0, sizeBytes);
  return bytes;
}

const javaText = (text: string): Buffer =>
  Buffer.concat([number(text.length, 2), Buffer.from(text)]);

/** Java reads no PEM. This is version 2 of its own format, with entries of trusted certificates. */
function javaStoreOf(certificates: readonly string[]): Buffer {
  const entries = certificates.flatMap((pem, index) => {
    const { raw } = new X509Certificate(pem);
    const createdAt = Buffer.alloc(8);
    return [
      number(2, 4),
      javaText(`${index}`),
      createdAt,
      javaText('X.509'),
      number(raw.length, 4),
      raw,
    ];
  });
  const head = [0xfeedfeed, 2, certificates.length].map((value) => number(value, 4));
  const body = Buffer.concat([...head, ...entries]);
  const password = Buffer.from(STORE_PASSWORD, 'utf16le').swap16();
  const digest = createHash('sha1').update(password).update('Mighty Aphrodite').update(body);
  return Buffer.concat([body, digest.digest()]);
}

/** `usual` are the authorities that the programs need beside their own. All are PEM. */
export function writeTrustedFiles(
  folder: string,
  own: readonly string[],
  usual: readonly string[] = [],
): void {
  const all = [...own, ...usual];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, OWN), own.join('\n'));
  writeFileSync(join(folder, BUNDLE), all.join('\n'));
  writeFileSync(join(folder, STORE), javaStoreOf(all));
  writeFileSync(join(folder, 'sitecustomize.py'), PYTHON);
}

/** `folder` has those files, as the program sees it. A list of authorities that the test has set stays. */
export function withTrustedFiles(folder: string, given: Variables): Variables {
  const bundle = `${folder}/${BUNDLE}`;
  const { PYTHONPATH, JAVA_TOOL_OPTIONS } = given;
  const java = `-Djavax.net.ssl.trustStore=${folder}/${STORE}`;
  return {
    NODE_EXTRA_CA_CERTS: `${folder}/${OWN}`,
    SSL_CERT_FILE: bundle,
    CURL_CA_BUNDLE: bundle,
    ...given,
    PYTHONPATH: [folder, PYTHONPATH].filter(Boolean).join(':'),
    JAVA_TOOL_OPTIONS: [java, JAVA_TOOL_OPTIONS].filter(Boolean).join(' '),
  };
}
