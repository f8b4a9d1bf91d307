// One of the three nodes of a Raft election, without a log of entries. Its caller is its election timer.
//
//   node node.mjs --name n1 --listen HOST:PORT [--peer HOST:PORT]… [--bug]
//
// POST /campaign { term } and POST /message { kind, … } return the messages that the node sends. Without --peer the caller
// also carries these messages. /state returns the term, the vote and the role. Each step is printed as a line of JSON.
import { appendFileSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { parseArgs } from 'node:util';

const {
  name,
  listen,
  peer: peers = [],
  bug,
} = parseArgs({
  options: {
    name: { type: 'string' },
    listen: { type: 'string' },
    peer: { type: 'string', multiple: true },
    bug: { type: 'boolean' },
  },
}).values;

const file = openSync('data/votes', 'a+');
if (process.platform !== 'win32') fsyncSync(openSync('data', 'r'));
// A crash can leave half a line.
const saved = readFileSync(file, 'utf8').replace(/[^\n]*$/, '');
truncateSync('data/votes', saved.length);
let { term = 0, votedFor = 'none' } = JSON.parse(saved.split('\n').at(-2) ?? '{}');
let role = 'follower';

function save() {
  appendFileSync(file, `${JSON.stringify({ term, votedFor })}\n`);
  fsyncSync(file);
}

const report = (event, details) => console.log(JSON.stringify({ event, n: name, ...details }));
const ownRequest = () => ({ kind: 'request', from: name, candidate: name, term });

function campaign(next) {
  if (next.term <= term) return [];
  [term, votedFor, role] = [next.term, name, 'candidate'];
  save();
  report('campaign', { term });
  return [ownRequest()];
}

function onRequest(m) {
  if (m.term > term) {
    [term, votedFor, role] = [m.term, 'none', 'follower'];
    save();
  }
  if (m.term < term || (votedFor !== 'none' && votedFor !== m.candidate)) return [];
  votedFor = m.candidate;
  // The model-planted bug: the file has the term, but not the vote.
  if (!bug) save();
  report('vote', { m });
  return [{ ...m, kind: 'vote', from: name }];
}

// With its own vote, one more is a majority of three.
function onVote(m) {
  if (role === 'candidate' && m.term === term) {
    role = 'leader';
    report('count', { m });
  }
  return [];
}

const routes = new Map([
  ['/campaign', campaign],
  ['/message', (m) => (m.kind === 'request' ? onRequest(m) : onVote(m))],
  ['/state', () => ({ term, votedFor, role })],
]);

async function answer(incoming, response) {
  const [route, body] = [routes.get(incoming.url), await json(incoming).catch(() => null)];
  if (route === undefined || body === null) response.writeHead(400).end();
  else response.end(JSON.stringify(route(body)));
}

const [host, port] = listen.split(':');
const server = createServer((incoming, response) => void answer(incoming, response));
server.listen(Number(port), host, () => report('restart', { port: server.address().port }));

// A candidate asks again and again, so a failed request can be ignored.
const ignore = () => {};
const onReply = (reply) => void json(reply).then((votes) => votes.forEach(onVote), ignore);
setInterval(() => {
  for (const peer of role === 'candidate' ? peers : []) {
    request(`http://${peer}/message`, { method: 'POST' }, onReply)
      .on('error', ignore)
      .end(JSON.stringify(ownRequest()));
  }
}, 200);
