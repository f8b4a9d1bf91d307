// A queue of jobs that speaks lines of text, and keeps a journal in `data`.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

const [host, port] = process.argv.slice(2);
const lists = { waiting: new Set(), done: [] };
let isRefusing = false;

const writes = {
  PUT: (id) => lists.waiting.add(id),
  DROP: (id) => lists.waiting.delete(id),
  DONE: (id) => lists.done.includes(id) || lists.done.push(id),
};
const others = {
  LIST: (name) => [...lists[name]].join(' '),
  TIME: () => Date.now(),
  ROLE: () => process.env.ROLE,
  REFUSE: (value) => (isRefusing = value === 'on'),
};

appendFileSync('data/journal', '', { flush: true });
for (const [, command, id] of readFileSync('data/journal', 'utf8').matchAll(/^(\w+) (\d+);$/gm)) writes[command](id);

function respond(line) {
  const [command, argument] = line.split(' ');
  if (command in others) return `OK ${others[command](argument)}`;
  if (isRefusing) return 'ERROR refused';
  try {
    appendFileSync('data/journal', `\n${line};`, { flush: true });
  } catch (error) {
    if (!process.env.IGNORES_ERRORS) return `ERROR ${error.code}`;
  }
  writes[command](argument);
  return 'OK';
}

createServer((socket) => {
  createInterface({ input: socket })
    .on('line', (line) => socket.write(`${respond(line)}\n`))
    .on('error', () => {});
}).listen(Number(port), host);
