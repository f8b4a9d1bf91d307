// Offers a client of echo.mjs over HTTP. BUG names the one model-planted mistake that it makes; `times-out` is none.
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, port, dbHost, dbPort] = process.argv.slice(2);
const { BUG } = process.env;
let [socket, waiting, rest, hasAnswered, downMs] = [undefined, [], '', false, undefined];

function dial() {
  let hasFailed = false;
  if (BUG !== 'keeps-bytes') rest = '';
  const own = connect({ host: dbHost, port: Number(dbPort), noDelay: true }, () => (socket = own));
  own.on('error', () => (hasFailed = true));
  own.on('data', (bytes) => {
    const lines = `${BUG === 'whole-chunks' ? '' : rest}${bytes}`.split('\n');
    rest = lines.pop();
    for (const line of lines) waiting.shift()?.resolve(line);
    hasAnswered = true;
  });
  own.on('close', () => {
    if (socket === own) downMs = performance.now();
    socket = undefined;
    for (const { reject } of waiting.splice(0)) if (BUG !== 'forgets-calls') reject(new Error('lost'));
    if (hasAnswered && (BUG === 'deaf' || (BUG === 'ignores-end' && !hasFailed))) return;
    if (BUG !== 'gives-up' || !(performance.now() - downMs > 12_000)) setTimeout(dial, 20);
  });
}
dial();

function giveUp(call) {
  if (!waiting.includes(call)) return;
  if (BUG === 'times-out') socket.destroy();
  else waiting.splice(waiting.indexOf(call), 1)[0].reject(new Error('late'));
}

const send = (line) =>
  new Promise((resolve, reject) => {
    if (socket === undefined) return reject(new Error('not connected'));
    const call = { resolve, reject };
    waiting.push(call);
    if (BUG === 'times-out' || BUG === 'takes-late-replies') setTimeout(giveUp, 1000, call);
    socket.write(`${line}\n`);
  });

async function increment(id) {
  if ((await send(`lock ${id}`)) === 'taken') return 'taken';
  const next = Number(await send('get')) + 1;
  await sleep(20);
  await send(`set ${next}`);
  await send(`unlock ${id}`);
  return `${next}`;
}

createServer(({ url }, response) => {
  const [, f, value] = url.split('/');
  (f === 'echo' ? send(value) : increment(value)).then(
    (body) => response.end(body),
    () => response.writeHead(500).end(),
  );
}).listen(Number(port), host);
