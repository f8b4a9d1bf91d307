// Each client calls the API once, beside a server that does nothing. GO_CLIENT is the compiled client.go.
import { defineSystem, defineWorkload } from 'umpire/harness';
import { api } from 'umpire/services';

const clients = {
  java: 'java -XX:TieredStopAtLevel=1 Client.java',
  go: process.env.GO_CLIENT,
  curl: 'curl --silent --show-error --fail https://api.bank.example/greetings/curl',
};

const processes = { web: ['node', '-e', 'http.createServer((_, response) => response.end()).listen(process.env.PORT, process.env.HOST)'] };
for (const [name, command] of Object.entries(clients)) processes[name] = { command, once: true };

const bank = api('api.bank.example', { 'GET /greetings/:name': ({ params }) => `Hello, ${params.name}` });

const silentClients = ({ bank }) => Object.keys(clients).filter((name) => !bank.calls.some(({ params }) => params.name === name));

export const workload = defineWorkload(defineSystem({ processes, uses: { bank } }), {
  name: 'greetings',
  pauseMs: 200,
  requests: { ping: { method: 'POST', path: '/' } },
  invariants: { 'each client has called the API': { eventuallyEmpty: silentClients } },
});
