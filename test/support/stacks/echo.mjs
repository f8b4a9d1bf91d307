// Answers each line with the same line. The lines `lock N` and `unlock N` take and give back a lease of two seconds.
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

const [host, port] = process.argv.slice(2);
let lease = { until: 0 };
let count = 0;

function answer(line) {
  const [word, value] = line.split(' ');
  if (word === 'unlock' && lease.holder === value) lease = { until: 0 };
  if (word === 'set') count = Number(value);
  if (word === 'get') return count;
  if (word !== 'lock') return line;
  if (performance.now() < lease.until) return 'taken';
  lease = { holder: value, until: performance.now() + 2000 };
  return line;
}

createServer({ noDelay: true }, (socket) => {
  createInterface({ input: socket })
    .on('error', () => {})
    .on('line', (line) => (line === 'bye' ? socket.end() : socket.write(`${answer(line)}\n`)));
  socket.on('error', () => {});
}).listen(Number(port), host);
