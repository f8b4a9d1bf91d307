/** The node of careless-store.ts: `careless-server.mjs HOST PORT FLAWS`. */
import fs from 'node:fs';
import { createServer } from 'node:http';

const [host, port, flaws] = process.argv.slice(2);
if (flaws.includes('pid')) fs.writeFileSync('data/pid', String(process.pid));
const path = flaws.includes('outside') ? 'log' : 'data/log';
const log = fs.openSync(path, 'a');
const lines = fs.readFileSync(path, 'utf8').split('\n').slice(0, -1).map((line) => line.split(' '));
if (flaws.includes('stops') && lines.some(([value, copy]) => value !== copy)) process.exit(1);
const values = lines.map(([value]) => Number(value));
let warmUp;
async function answer({ url }, response) {
  const value = url.slice(1);
  if (value === '') return response.end(JSON.stringify(values));
  if (flaws.includes('late')) {
    warmUp ??= new Promise((done) => setTimeout(done, values.length === 0 ? 2500 : 0));
    await warmUp;
  }
  try {
    fs.writeSync(log, `${value} ${value}\n`);
    if (!flaws.includes('lazy')) fs.fsyncSync(log);
  } catch (error) {
    if (!flaws.includes('deaf')) throw error;
  }
  values.push(Number(value));
  response.end('0');
}
createServer((...args) => void answer(...args)).listen(Number(port), host);
