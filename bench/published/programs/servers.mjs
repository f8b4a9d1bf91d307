/** The servers that are Node programs: a web server that answers with the body of the request, and an MQTT broker. */
import http from 'node:http';
import net from 'node:net';
import { load, log } from './serve.mjs';

const servers = {
  http: () => http.createServer((request, response) => request.on('error', log).pipe(response)),
  mqtt: async () => net.createServer((await load('aedes').Aedes.createBroker()).handle),
};

const [kind, host, port] = process.argv.slice(2);
(await servers[kind]()).listen(Number(port), host);
