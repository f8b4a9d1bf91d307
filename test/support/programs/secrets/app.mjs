/** It prints, stores and returns every secret that it sees. */
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const { PAYMENT_KEY, FIXED, HOST, PORT } = process.env;
console.log(readFileSync(join(import.meta.dirname, 'mail.env'), 'utf8'));
writeFileSync('settings.bin', `\0${PAYMENT_KEY}\0`);

async function respond(request, response) {
  const body = JSON.parse(await text(request));
  console.log(PAYMENT_KEY, `FIXED=${FIXED}`, JSON.stringify([body, request.headers]));
  response.setHeader('content-type', 'application/json');
  if (request.url === '/login') {
    response.setHeader('set-cookie', `sid=c00k1e${body.user}x7Qm2Lp9`);
    response.end(JSON.stringify({ token: `issued-token-${body.user}` }));
    return;
  }
  const isWrong = FIXED !== '1' && body.id > 2 && body.key === PAYMENT_KEY;
  const { authorization, cookie } = request.headers;
  response.end(JSON.stringify({ key: isWrong ? 'none' : PAYMENT_KEY, authorization, cookie }));
}
createServer((request, response) => void respond(request, response)).listen(Number(PORT), HOST);
