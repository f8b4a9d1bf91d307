// A register on three nodes. The leader copies each write to a majority, and a node with a higher term replaces it.
// The leader answers reads from its own copy, also when it has been replaced. With FIXED=1 it asks a majority first.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const PEERS = ['n1', 'n2', 'n3'];
const FILE = '/data/state';
const place = PEERS.indexOf(process.argv[2]);
let state = existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : { term: 0, entry: { term: 0, index: 0, value: null } };
/** The newest entry, and the newest one that a majority has, while this node leads. */
let lead;
let heardMs = performance.now();

const newer = (one, other) => ((one.term - other.term || one.index - other.index) > 0 ? one : other);

function accept({ term, entry = state.entry }) {
  if (term < state.term) throw new Error('old term');
  if (term > state.term) lead = undefined;
  heardMs = performance.now();
  state = { term, entry: newer(entry, state.entry) };
  writeFileSync(`${FILE}.new`, JSON.stringify(state));
  renameSync(`${FILE}.new`, FILE);
  return state.entry;
}

/** This node and one other are a majority. Resolves with the newer of their entries. */
async function askMajority(message) {
  const own = accept(message);
  const ask = async (peer) => {
    const request = { method: 'POST', body: JSON.stringify(message), signal: AbortSignal.timeout(500) };
    const response = await fetch(`http://${peer}:8000/accept`, request);
    if (!response.ok) throw new Error(await response.text());
    return await response.json();
  };
  return newer(own, await Promise.any(PEERS.toSpliced(place, 1).map(ask)));
}

async function commit(own, entry) {
  own.newest = entry;
  await askMajority({ term: entry.term, entry });
  own.committed = newer(entry, own.committed ?? entry);
  return entry.value;
}

async function tick() {
  if (lead !== undefined) return await commit(lead, lead.newest);
  if (performance.now() - heardMs < 1000 + 300 * place) return;
  const term = state.term - (state.term % 3) + 3 + place;
  const { value } = await askMajority({ term });
  const own = {};
  await commit(own, { term, index: 0, value });
  if (state.term === term) lead = own;
}

async function answer(request) {
  const body = request.method === 'GET' ? undefined : await json(request);
  if (request.url === '/accept') return accept(body);
  if (request.url === '/role') return lead ? 'leader' : 'follower';
  if (lead === undefined) throw Object.assign(new Error('not the leader'), { status: 421 });
  if (request.method === 'PUT') return await commit(lead, { ...lead.newest, index: lead.newest.index + 1, value: body });
  return process.env.FIXED ? await commit(lead, lead.newest) : lead.committed.value;
}

setInterval(() => void tick().catch(() => {}), 200);
createServer((request, response) => {
  answer(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(error.status ?? 500).end(error.message),
  );
}).listen(8000);
