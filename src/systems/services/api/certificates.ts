/** The certificate of an API's host name, and the authority that has issued it. The same secret always gives the same bytes. */
import { createHash, createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { p256 } from '@noble/curves/nist.js';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import type { Credentials } from '../../../harness/interfaces/host-name.ts';

const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' });
/** The clocks of the nodes may be wrong, and a simulation has a date of its own. */
const VALIDITY = { notBefore: new Date('2000-01-01'), notAfter: new Date('2199-01-01') };

interface Party {
  readonly name: x509.Name;
  readonly id: Uint8Array<ArrayBuffer>;
  readonly publicKey: x509.SubjectPublicKeyInfo;
  readonly privateKey: string;
  sign(bytes: Uint8Array): Uint8Array;
}

const digestOf = (text: string): Buffer<ArrayBuffer> => createHash('sha256').update(text).digest();

/** The signatures of `node:crypto` are random, so they would differ in a replay. */
function partyOf(secret: string, commonName: string): Party {
  const scalar = digestOf(`${secret} ${commonName}`);
  const point = Buffer.from(p256.getPublicKey(scalar, false));
  const [x, y, d] = [point.subarray(1, 33), point.subarray(33), scalar].map((part) =>
    part.toString('base64url'),
  ) as [string, string, string];
  const key = createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', x, y, d } });
  const value = new x509.AttributeValue({ utf8String: commonName.slice(0, 64) });
  const attribute = new x509.AttributeTypeAndValue({ type: COMMON_NAME, value });
  const publicKey = createPublicKey(key).export({ format: 'der', type: 'spki' });
  return {
    name: new x509.Name([new x509.RelativeDistinguishedName([attribute])]),
    // As a serial number, it has to be positive and begin with another byte than 0.
    id: Uint8Array.of(1, ...digestOf(`${x} ${y}`).subarray(0, 15)),
    publicKey: AsnConvert.parse(publicKey, x509.SubjectPublicKeyInfo),
    privateKey: `${key.export({ format: 'pem', type: 'pkcs8' })}`,
    sign: (bytes) => p256.sign(bytes, scalar, { format: 'der' }),
  };
}

const extension = (extnID: string, value: unknown, critical = false): x509.Extension =>
  new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });

/** Python 3.13 insists on the identifiers of both keys. */
function issue(issuer: Party, subject: Party, extensions: readonly x509.Extension[]): string {
  const keyIdentifier = new x509.KeyIdentifier(issuer.id);
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: subject.id.buffer,
    signature: ECDSA_WITH_SHA256,
    issuer: issuer.name,
    validity: new x509.Validity(VALIDITY),
    subject: subject.name,
    subjectPublicKeyInfo: subject.publicKey,
    extensions: new x509.Extensions([
      extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(subject.id)),
      extension(
        x509.id_ce_authorityKeyIdentifier,
        new x509.AuthorityKeyIdentifier({ keyIdentifier }),
      ),
      ...extensions,
    ]),
  });
  const signature = issuer.sign(new Uint8Array(AsnConvert.serialize(tbsCertificate)));
  const certificate = new x509.Certificate({
    tbsCertificate,
    signatureAlgorithm: ECDSA_WITH_SHA256,
    signatureValue: Uint8Array.from(signature).buffer,
  });
  return new X509Certificate(new Uint8Array(AsnConvert.serialize(certificate))).toString();
}

export function credentialsFor(host: string, secret: string): Credentials {
  const authority = partyOf(secret, `Umpire for ${host}`);
  const server = partyOf(secret, host);
  const names = new x509.SubjectAlternativeName([new x509.GeneralName({ dNSName: host })]);
  return {
    authority: issue(authority, authority, [
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign), true),
    ]),
    certificate: issue(authority, server, [
      extension(x509.id_ce_subjectAltName, names),
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth])),
    ]),
    key: server.privateKey,
    sign: server.sign,
  };
}
