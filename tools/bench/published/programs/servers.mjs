/** The servers that are Node programs: an MQTT broker, and four that answer a request with its own content. */
import http from 'node:http';
import net from 'node:net';
import { buffer } from 'node:stream/consumers';
import { echoService } from './grpc.mjs';
import { load, log } from './serve.mjs';

const servers = {
  http: () => http.createServer((request, response) => request.on('error', log).pipe(response)),
  // This one announces the length of its response, and the one above sends chunks.
  'http-sized': () =>
    http.createServer((request, response) => void buffer(request).then((all) => response.end(all), log)),
  mqtt: async () => net.createServer((await load('aedes').Aedes.createBroker()).handle),
  grpc() {
    const { Server, ServerCredentials } = load('@grpc/grpc-js');
    const server = new Server();
    server.addService(echoService, { echo: ({ request }, answer) => answer(null, request) });
    const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
    return net.createServer((socket) => injector.injectConnection(socket));
  },
  'socket.io'() {
    const server = http.createServer();
    new (load('socket.io').Server)(server).on('connection', (socket) => {
      socket.on('echo', (texts, answer) => answer(texts));
    });
    return server;
  },
};

const [kind, host, port] = process.argv.slice(2);
(await servers[kind]()).listen(Number(port), host);
