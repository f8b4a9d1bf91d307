/** Answers PostgreSQL's requests for a password: in clear text, by MD5, or by SCRAM-SHA-256 (RFC 5802 and 7677). */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';

const REQUEST = { ok: 0, clearText: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 };
/** No channel binding. */
const HEADER = 'n,,';

const md5 = (text: string, salt: Buffer = Buffer.alloc(0)): string =>
  createHash('md5').update(text).update(salt).digest('hex');
const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

function scramProof(password: string, clientFirst: string, serverFirst: string): string {
  const [nonce, salt = '', rounds] = serverFirst.split(',').map((field) => field.slice(2));
  const saltBytes = Buffer.from(salt, 'base64');
  const salted = pbkdf2Sync(password.normalize('NFKC'), saltBytes, Number(rounds), 32, 'sha256');
  const clientKey = hmac(salted, 'Client Key');
  const storedKey = createHash('sha256').update(clientKey).digest();
  const clientFinal = `c=${btoa(HEADER)},r=${nonce}`;
  const signature = hmac(storedKey, [clientFirst, serverFirst, clientFinal].join(','));
  const proof = clientKey.map((byte, index) => byte ^ (signature[index] as number));
  return `${clientFinal},p=${Buffer.from(proof).toString('base64')}`;
}

/**
 * Returns the function that answers the authentication requests of one session. The server's own proof is not checked, because the
 * run has started that server.
 */
export function passwordAnswers(
  user: string,
  password: string,
): (request: Buffer) => string | Error | undefined {
  let clientFirst = '';
  return (request) => {
    const code = request.readInt32BE();
    const data = request.subarray(4);
    switch (code) {
      case REQUEST.clearText:
        return `${password}\0`;
      case REQUEST.md5:
        return `md5${md5(md5(password + user), data)}\0`;
      case REQUEST.sasl: {
        clientFirst = `n=,r=${randomBytes(18).toString('base64')}`;
        const message = HEADER + clientFirst;
        return `SCRAM-SHA-256\0\0\0\0${String.fromCharCode(message.length)}${message}`;
      }
      case REQUEST.saslContinue:
        return scramProof(password, clientFirst, data.toString());
      case REQUEST.ok:
      case REQUEST.saslFinal:
        return undefined;
      default:
        return new Error(`the server asks for the unsupported authentication method ${code}`);
    }
  };
}
