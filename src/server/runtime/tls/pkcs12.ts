/**
 * Reads the PKCS #12 files that Node.js does not: trust stores, which have no private key, and stores with the encryption
 * of Java 8.
 */
import type { asn1, pkcs12 } from 'node-forge';
import { messageOf } from '../../../base/thrown.ts';
import { loadForge } from './forge.cjs';

/** PEM texts, in the order of the file. */
export interface StoreContent {
  readonly certificates: string[];
  readonly keys: string[];
}

/** Throws if the password is wrong, or if the file's MAC is wrong or of an unknown algorithm. */
export function readPkcs12(file: Buffer, password: string, needsKeys: boolean): StoreContent {
  const { certBag } = loadForge().pki.oids;
  const bags = decrypt(file, password, needsKeys).safeContents.flatMap(({ safeBags }) => safeBags);
  return {
    certificates: bags.filter(({ type }) => type === certBag).map(certificateOf),
    keys: bags.filter(({ type }) => type !== certBag).map(keyOf),
  };
}

function decrypt(file: Buffer, password: string, needsKeys: boolean): pkcs12.Pkcs12Pfx {
  const forge = loadForge();
  const pfx = forge.asn1.fromDer(file.toString('latin1'));
  const withoutMac = { ...pfx, value: pfx.value.slice(0, 2) };
  // The MAC takes the password as UTF-16, and PBES2 as UTF-8. The library passes one text to both, to the MAC first.
  const utf8 = Buffer.from(password).toString('latin1');
  try {
    return forge.pkcs12.pkcs12FromAsn1(pfx, password);
  } catch (error) {
    // Only a store whose MAC is right, or that has none, gets another try.
    if (/PFX|MAC/.test(messageOf(error))) throw error;
  }
  if (!needsKeys) dropOtherBags(pfx);
  try {
    return forge.pkcs12.pkcs12FromAsn1(withoutMac, password);
  } catch {
    return forge.pkcs12.pkcs12FromAsn1(withoutMac, utf8);
  }
}

/** Keeps only the certificates. The library refuses a whole store for one secret key, or one key that it cannot decrypt. */
function dropOtherBags(pfx: asn1.Asn1): void {
  const { asn1: der, pki } = loadForge();
  const parts = (value?: asn1.Asn1): asn1.Asn1[] =>
    Array.isArray(value?.value) ? value.value : [];
  const hasType = (value: asn1.Asn1, oid = ''): boolean =>
    parts(value)[0]?.value === der.oidToDer(oid).getBytes();
  const rewrite = (
    contentInfo: asn1.Asn1,
    change: (items: asn1.Asn1[]) => asn1.Asn1[],
  ): asn1.Asn1 => {
    const [octets] = parts(parts(contentInfo)[1]);
    if (hasType(contentInfo, pki.oids.data) && typeof octets?.value === 'string') {
      const sequence = der.fromDer(octets.value);
      octets.value = der.toDer({ ...sequence, value: change(parts(sequence)) }).getBytes();
    }
    return contentInfo;
  };
  const certificates = (bags: asn1.Asn1[]): asn1.Asn1[] =>
    bags.filter((bag) => hasType(bag, pki.oids.certBag));
  const [, safe] = parts(pfx);
  if (safe !== undefined)
    rewrite(safe, (contents) => contents.map((content) => rewrite(content, certificates)));
}

/** The library decodes only certificates and keys of RSA, and leaves the others as ASN.1. */
function certificateOf(bag: pkcs12.Bag): string {
  return toPem('CERTIFICATE', bag.cert ? loadForge().pki.certificateToAsn1(bag.cert) : bag.asn1);
}

function keyOf(bag: pkcs12.Bag): string {
  if (!bag.key) return toPem('PRIVATE KEY', bag.asn1);
  return toPem('RSA PRIVATE KEY', loadForge().pki.privateKeyToAsn1(bag.key));
}

function toPem(type: string, value: asn1.Asn1): string {
  const forge = loadForge();
  return forge.pem.encode({ type, body: forge.asn1.toDer(value).getBytes() });
}
