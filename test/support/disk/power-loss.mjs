/** power-loss.py for Node.js. */
import fs from 'node:fs';
import { promisify } from 'node:util';

const [cases, rounds] = process.argv.slice(2).map((text) => JSON.parse(text));
const { O_CREAT, O_RDWR } = fs.constants;

async function take(path, fd, [name, first, second]) {
  if (name === 'reopen') return fs.openSync(path, O_RDWR | fs.constants[first]);
  if (name === 'write') fs.writeSync(fd, second, first);
  else if (name === 'truncate') fs.ftruncateSync(fd, first);
  else if (name === 'flush') fs.fsyncSync(fd);
  else if (name === 'during') await Promise.all([promisify(fs.fsync)(fd), take(path, fd, first)]);
  return fd;
}

fs.mkdirSync('data', { recursive: true });
const done = fs.readdirSync('data').length / cases.length;
if (done > 0) {
  const left = cases.map((_, index) => fs.readFileSync(`data/${done - 1}-${index}`, 'utf8'));
  console.log(JSON.stringify(left));
}
if (done < rounds) {
  for (const [index, steps] of cases.entries()) {
    const path = `data/${done}-${index}`;
    let fd = fs.openSync(path, O_RDWR | O_CREAT);
    fs.writeSync(fd, 'abcd');
    fs.fsyncSync(fd);
    fs.fsyncSync(fs.openSync('data', 'r'));
    for (const step of steps) fd = await take(path, fd, step);
  }
  console.log('written');
  setTimeout(() => {}, 60_000);
}
