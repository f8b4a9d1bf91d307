// Calls as lines of JSON. A link keeps its connection until that closes, and has no timeout unless the row gives it one.
import { connect, createServer } from 'node:net';

const { callLimitMs } = JSON.parse(process.env.CONTROL ?? '{}');

function onLines(socket, take) {
  let rest = '';
  socket.on('error', () => {});
  socket.on('data', (bytes) => {
    const lines = `${rest}${bytes}`.split('\n');
    rest = lines.pop();
    for (const line of lines) take(line);
  });
}

export function link(host, port) {
  const waiting = new Map();
  let [socket, count] = [undefined, 0];
  function dial() {
    socket = connect({ host, port: Number(port), noDelay: true });
    onLines(socket, (line) => {
      const { id, value, error } = JSON.parse(line);
      const { resolve, reject } = waiting.get(id);
      waiting.delete(id);
      if (error === undefined) resolve(value);
      else reject(new Error(error));
    });
    socket.on('close', () => {
      socket = undefined;
      for (const { reject } of waiting.values())
        reject(Object.assign(new Error('the connection has closed'), { code: 'ECONNRESET' }));
      waiting.clear();
    });
  }
  return {
    call: (f, value) =>
      new Promise((resolve, reject) => {
        if (socket === undefined) dial();
        waiting.set(++count, { resolve, reject });
        if (callLimitMs) setTimeout((id) => waiting.has(id) && socket.destroy(), callLimitMs, count);
        socket.write(`${JSON.stringify({ id: count, f, value })}\n`);
      }),
    close: () => socket?.destroy(),
  };
}

export function serve(host, port, operations) {
  createServer({ noDelay: true }, (socket) =>
    onLines(socket, async (line) => {
      if (!line.startsWith('{')) return socket.end();
      const { id, f, value } = JSON.parse(line);
      const reply = await (async () => operations[f](value))().then(
        (answer) => ({ value: answer }),
        (error) => ({ error: error.message }),
      );
      socket.write(`${JSON.stringify({ id, ...reply })}\n`);
    }),
  ).listen(Number(port), host);
}
