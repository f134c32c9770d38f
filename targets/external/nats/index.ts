/**
 * NATS JetStream from Debian, with one stream replicated to every node. A set is the messages of one subject.
 */
import type { ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { CLIENT_PORT, createStream, SetClient } from './client.ts';

const ROUTE_PORT = 6222;
const MONITORING_PORT = 8222;

function command({ id, host, nodes }: ServerNode): ServerCommand {
  const routes = nodes.filter((node) => node.id !== id).map((node) => `nats://${node.host}:${ROUTE_PORT}`);
  const cluster = `cluster { name: main, listen: "${host}:${ROUTE_PORT}", routes: ${JSON.stringify(routes)} }`;
  const lines = [
    `server_name: ${id}`,
    `listen: "${host}:${CLIENT_PORT}"`,
    `http: "${host}:${MONITORING_PORT}"`,
    'jetstream { store_dir: "jetstream" }',
    ...(nodes.length === 1 ? [] : [cluster]),
  ];
  return {
    files: { 'nats.conf': `${lines.join('\n')}\n` },
    run: ['nats-server', '--config', 'nats.conf'],
  };
}

const nats: ServerTarget = {
  name: 'nats',
  summary: 'NATS JetStream from Debian, with one file-backed stream replicated to all nodes',
  nodeCount: 3,
  install: { programs: ['nats-server'], packages: ['nats-server'] },
  ports: [CLIENT_PORT, ROUTE_PORT, MONITORING_PORT],
  command,
  setUp: createStream,
  cluster: {
    // The stream's leader orders the messages. The leader of JetStream's metadata may be another node.
    leader: {
      request: 'GET /jsz?streams=true',
      port: MONITORING_PORT,
      expect: { body: { account_details: [{ stream_detail: [{ cluster: { leader: '{id}' } }] }] } },
    },
  },
  clients: { set: (node) => SetClient.open(node) },
};

export default nats;
