/** A gateway with a pool of eight connections to the origin. */
import { Agent, createServer } from 'node:http';
import httpProxy from 'http-proxy';

const { HOST, HOSTS, PORT, PEER_PORT, SETTINGS } = process.env;
const proxy = httpProxy.createProxyServer({
  target: `http://${HOSTS.split(',')[0]}:${PEER_PORT}`,
  agent: new Agent({ keepAlive: true, maxSockets: 8 }),
});

if (JSON.parse(SETTINGS).onDisconnect === 'abort')
  proxy.on('proxyReq', (upstream, _request, response) => {
    if (response.closed) upstream.destroy();
    else response.on('close', () => response.writableFinished || upstream.destroy());
  });

const server = createServer((request, response) => proxy.web(request, response, () => response.destroy()));
server.listen(Number(PORT), HOST);
