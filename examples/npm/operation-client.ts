/** The client and the command of a node that is built on `operation-server.mjs`. */
import { fileURLToPath } from 'node:url';
import type { AsyncClient, Completion, ServerCommand, ServerNode } from 'faultline';

export const PORT = 7421;
/** The port on which nodes talk to each other. */
export const PEER_PORT = 7422;

/** Runs a script. Its environment has its own address, those of all nodes, and the settings as JSON. */
export function script(file: URL): (node: ServerNode) => ServerCommand {
  return ({ id, host, nodes, settings }) => ({
    run: ['node', fileURLToPath(file)],
    environment: {
      ID: id,
      HOST: host,
      HOSTS: nodes.map((node) => node.host).join(','),
      PORT: String(PORT),
      PEER_PORT: String(PEER_PORT),
      SETTINGS: JSON.stringify(settings),
    },
  });
}

export function operationClient({ host }: ServerNode): AsyncClient {
  return {
    async invoke({ f, key, value }) {
      const body = JSON.stringify({ f, key, value });
      const response = await fetch(`http://${host}:${PORT}/${f}`, { method: 'POST', body });
      return (await response.json()) as Completion;
    },
  };
}
