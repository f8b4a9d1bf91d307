// Sends one command to queue.mjs, and returns the words of its reply.
import { connect } from 'node:net';

export function ask({ host, port }, line) {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, timeout: 1000 }, () => socket.write(`${line}\n`));
    let reply = '';
    socket.on('data', (bytes) => {
      reply += bytes;
      if (!reply.endsWith('\n')) return;
      const [status, ...words] = reply.trim().split(' ');
      if (status === 'OK') resolve(words);
      else reject(new Error(reply.trim()));
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy());
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('closed')));
  });
}
