/** Mosquitto from Debian. Each element of a set is a retained message, published with QoS 1. */
import type { AsyncClient, ServerNode, ServerTarget } from 'faultline';
import { connectAsync } from 'mqtt';

const PORT = 1883;

function configuration({ host }: ServerNode): string {
  return [
    `listener ${PORT} ${host}`,
    'allow_anonymous true',
    // Under root, the broker would otherwise change to a user who cannot write to the data directory.
    'user root',
    // These settings are the most durable ones: the broker saves its database after every change.
    'persistence true',
    'autosave_on_changes true',
    'autosave_interval 1',
    // The default limit would drop retained messages from a large read.
    'max_queued_messages 0',
    '',
  ].join('\n');
}

async function setClient({ host }: ServerNode): Promise<AsyncClient> {
  const connection = await connectAsync(`mqtt://${host}:${PORT}`, { reconnectPeriod: 0 }, false);
  const closed = new Promise<never>((_, reject) => {
    connection.on('error', reject).on('close', () => reject(new Error('the connection is closed')));
  });
  closed.catch(() => {});

  /** The broker sends the retained messages of a subscription before it handles the next request. */
  async function retained(filter: string): Promise<number[]> {
    const elements: number[] = [];
    connection.removeAllListeners('message').on('message', (_topic, payload, { retain }) => {
      if (retain) elements.push(Number(payload));
    });
    await connection.subscribeAsync(filter);
    await connection.unsubscribeAsync(filter);
    return elements;
  }

  return {
    async invoke({ f, key, value }) {
      if (f === 'read') return { type: 'ok', value: await Promise.race([closed, retained(`${key}/#`)]) };
      const published = connection.publishAsync(`${key}/${value}`, String(value), { qos: 1, retain: true });
      await Promise.race([closed, published]);
      return { type: 'ok' };
    },
    close: () => void connection.end(true),
  };
}

const mosquitto: ServerTarget = {
  name: 'mosquitto',
  summary: 'a single Mosquitto broker from Debian, which saves its database after every change',
  nodeCount: 1,
  install: { programs: ['mosquitto'], packages: ['mosquitto'] },
  ports: [PORT],
  command: (node) => ({
    run: ['mosquitto', '--config-file', 'broker.conf'],
    files: { 'broker.conf': configuration(node) },
  }),
  clients: { set: setClient },
};

export default mosquitto;
