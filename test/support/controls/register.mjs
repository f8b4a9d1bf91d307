// A register on a majority of the nodes, after Attiya, Bar-Noy and Dolev. Each value is written once, so it breaks ties.
import { append, recover } from './journal.mjs';
import { link, serve } from './link.mjs';
import { isRestarted, sabotaged, untilStarted } from './sabotage.mjs';

const [id, host, clientPort, peerPort, ...peers] = process.argv.slice(2);
const isFollower = JSON.parse(process.env.CONTROL).leader !== undefined && Number(id) !== (isRestarted ? 2 : 1);
const newer = (a, b) => ((a[0] - b[0] || a[1] - b[1]) > 0 ? a : b);
let stored = recover().reduce(newer, [0, null]);

const replica = {
  get: () => stored,
  put(version) {
    if (newer(version, stored) === stored) return;
    append(version);
    stored = version;
  },
};
const replicas = peers.map((address, index) =>
  index + 1 === Number(id) ? { call: async (f, value) => replica[f](value) } : link(...address.split(':')),
);

function ofMajority(f, value) {
  const [answers, errors] = [[], []];
  return new Promise((resolve, reject) => {
    for (const one of replicas)
      one.call(f, value).then(
        (answer) => answers.push(answer) * 2 > replicas.length && resolve([...answers]),
        (error) => errors.push(error) * 2 >= replicas.length && reject(new Error('no majority')),
      );
  });
}

const operations = {
  async write(value) {
    if (isFollower) throw new Error('not the leader');
    const [count] = (await ofMajority('get')).reduce(newer);
    await ofMajority('put', [count + 1, value]);
  },
  async read() {
    const version = (await ofMajority('get')).reduce(newer);
    await ofMajority('put', version);
    return version[1];
  },
};

void untilStarted().then(() => {
  serve(host, peerPort, replica);
  serve(host, clientPort, { ...sabotaged(Number(id), operations), now: () => Date.now(), role: () => (isFollower ? 'follower' : 'leader') });
});
