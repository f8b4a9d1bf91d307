// SQLite with a write-ahead log loses its power: with `synchronous = FULL` every commit stays. With NORMAL commits are gone.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

/** SQLite is a library, so a small server holds it. */
const server = `
import http.server, json, socketserver, sqlite3, sys
host, port, synchronous = sys.argv[1:]
db = sqlite3.connect('data/main.db', isolation_level=None)
db.execute('PRAGMA journal_mode = WAL')
db.execute('PRAGMA synchronous = ' + synchronous)
db.execute('CREATE TABLE IF NOT EXISTS numbers (number INT)')

class Numbers(http.server.BaseHTTPRequestHandler):
    def do_GET(self): self.answer(db.execute('SELECT number FROM numbers'))
    def do_POST(self): self.answer(db.execute('INSERT INTO numbers VALUES (?)', [self.path[1:]]))
    def answer(self, rows):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps([number for number, in rows]).encode())

socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer((host, int(port)), Numbers).serve_forever()`;

const sqlite = (synchronous: string) =>
  defineSystem({
    name: 'sqlite',
    ports: { http: 8000 },
    program: ({ host, ports }) => ({
      command: ['python3', 'server.py', host, `${ports.http}`, synchronous],
      files: { 'server.py': server },
    }),
    open: ({ host, ports }) => `http://${host}:${ports.http}`,
  });

export const workloads = ['full', 'normal'].map((name) =>
  defineWorkload(sqlite(name), {
    name,
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 50,
    script: Array.from({ length: 3 }, () => ({ fault: 'power-loss', forMs: 100 })),
    final: [{ f: 'read' }],
    // There is no replica, so Umpire need not wait for late writes.
    catchUpMs: 0,
    operations: {
      add: async (url, { value }) => {
        await (await fetch(`${url}/${value}`, { method: 'POST' })).json();
      },
      read: async (url) => (await fetch(url)).json(),
    },
    check: checkSetFull,
  }),
);

export const options = { nodes: 1, concurrency: 3, timeLimit: '3s' };
