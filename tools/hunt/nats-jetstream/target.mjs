// Install nats-server 2.15.1 from Debian unstable, and run `npm install` here.
// Promises (https://docs.nats.io/nats-concepts/jetstream): with three replicas and `sync_interval: always`,
// an acknowledged message survives a power failure. Writes are linearizable, and Nats-Msg-Id deduplicates
// them. A consumer delivers each message at least once, and not again after a confirmed acknowledgment.
// --set sync=2m, the server's default, is the unsafe control.
import { connect, createInbox, headers } from '@nats-io/transport-node';

const S = 1e9;
const open = (host) => connect({ servers: host, reconnect: false, timeout: 2000, pingInterval: 2000 });
async function api(nc, subject, body, options = {}) {
  const reply = (await nc.request(subject, JSON.stringify(body) ?? '', { timeout: 2000, ...options })).json();
  if (reply.error) throw new Error(`${subject}: ${reply.error.description}`, { cause: reply.error });
  return reply;
}
// The workloads repeat writes. The server rejects a repeat while it is still replicating the original.
const DUPLICATE_IN_PROCESS = 10158;
function publish(nc, subject, value) {
  const h = headers();
  h.set('Nats-Msg-Id', `${subject}:${value}`);
  return api(nc, subject, value, { headers: h }).then(
    () => ({ type: 'ok' }),
    (error) => {
      if (error.cause?.err_code !== DUPLICATE_IN_PROCESS) throw error;
      return { type: 'info', error: 'crash', message: error.message };
    },
  );
}
const client =
  (perform) =>
  async ({ host }) => {
    const nc = await open(host);
    return { invoke: (op, signal) => perform(nc, op, signal), close: () => nc.close() };
  };

// A read publishes a barrier, and replays the stream up to it, because only writes are linearizable.
async function read(nc, key) {
  const { seq } = await api(nc, `s.${key}`, 'barrier');
  const inbox = createInbox();
  const messages = nc.subscribe(inbox);
  const timer = setTimeout(() => messages.unsubscribe(), 4000);
  try {
    await api(nc, '$JS.API.CONSUMER.CREATE.S', {
      stream_name: 'S',
      config: {
        deliver_subject: inbox,
        filter_subject: `s.${key}`,
        ack_policy: 'none',
        mem_storage: true,
        num_replicas: 1,
        inactive_threshold: S,
      },
    });
    const values = [];
    let expected = 1;
    for await (const m of messages) {
      const [streamSeq, consumerSeq] = m.reply.split('.').slice(-4).map(Number);
      if (consumerSeq !== expected++) throw new Error('a delivery was dropped on the way');
      if (m.json() !== 'barrier') values.push(m.json());
      if (streamSeq >= seq) return values;
    }
    throw new Error('the barrier did not arrive');
  } finally {
    clearTimeout(timer);
    messages.unsubscribe();
  }
}

// A dequeue returns the first delivery of a value. It hides a redelivery, unless the acknowledgment
// had been confirmed before the pull began. So a dequeue that fails has taken nothing.
let delivered = new Set(),
  confirmed = new Map(),
  tick = 0;
async function dequeue(nc, signal) {
  for (let attempt = 0; attempt < 8 && !signal.aborted; attempt++) {
    const began = ++tick;
    const m = await nc.request('$JS.API.CONSUMER.MSG.NEXT.Q.C', '{"batch":1,"expires":300000000}', {
      timeout: 1000,
      noMux: true,
    });
    if (m.data.length === 0) {
      const info = await api(nc, '$JS.API.CONSUMER.INFO.Q.C');
      if (info.num_pending + info.num_ack_pending === 0) return { type: 'fail', error: 'empty' };
      continue;
    }
    if (signal.aborted) break;
    const value = m.json();
    const counts = !delivered.has(value) || confirmed.get(value) < began;
    delivered.add(value);
    await nc.request(m.reply, '+ACK', { timeout: 500 }).then(
      () => confirmed.has(value) || confirmed.set(value, ++tick),
      () => {},
    );
    if (counts) return { type: 'ok', value };
  }
  return { type: 'fail', error: 'unavailable', message: 'messages are pending, but none was delivered' };
}

const stepDown = (subject) => ({ run: ['node', '{dir}/admin.mjs', '{host}', subject] });
export default {
  // JetStream deliberately stays disabled after a full disk.
  needsRestartAfter: ['disk-full'],
  name: 'nats-2.15',
  summary: 'a replicated stream and a work queue',
  nodeCount: 3,
  ports: [4222, 6222, 8222],
  install: { programs: ['nats-server'], from: import.meta.dirname },
  settings: { sync: { doc: 'sync_interval', default: 'always' } },
  command: ({ id, host, nodes, settings }) => ({
    run: ['nats-server', '-c', 'nats.conf'],
    files: {
      'nats.conf': `server_name: ${id}
listen: ${host}:4222
http: ${host}:8222
jetstream { store_dir: js, sync_interval: ${settings.sync} }
cluster {
  name: c, listen: ${host}:6222, ping_interval: 2s
  routes: [${nodes.map((n) => `nats://${n.host}:6222`)}]
}
`,
    },
  }),
  async setUp([{ host }]) {
    delivered = new Set();
    confirmed = new Map();
    const nc = await open(host);
    try {
      const common = { num_replicas: 3, storage: 'file', duplicate_window: 3600 * S };
      await api(nc, '$JS.API.STREAM.CREATE.S', { name: 'S', subjects: ['s.*'], ...common });
      await api(nc, '$JS.API.STREAM.CREATE.Q', {
        name: 'Q',
        subjects: ['q'],
        retention: 'workqueue',
        ...common,
      });
      await api(nc, '$JS.API.CONSUMER.CREATE.Q.C', {
        stream_name: 'Q',
        config: { durable_name: 'C', ack_policy: 'explicit', ack_wait: 2 * S },
      });
    } finally {
      await nc.close();
    }
  },
  cluster: {
    leader: {
      request: 'GET /jsz?streams=true',
      port: 8222,
      matches: '"name": "[SQ]",\\s+"created": "[^"]+",\\s+"cluster": \\{[^}]*"leader": "{id}"',
    },
    maintenance: {
      'step-down': [
        stepDown('$JS.API.STREAM.LEADER.STEPDOWN.S'),
        stepDown('$JS.API.STREAM.LEADER.STEPDOWN.Q'),
      ],
      'consumer-step-down': stepDown('$JS.API.CONSUMER.LEADER.STEPDOWN.Q.C'),
    },
  },
  clients: {
    set: client(async (nc, { f, key, value }) => {
      if (f === 'read') return { type: 'ok', value: await read(nc, key) };
      return publish(nc, `s.${key}`, value);
    }),
    queue: client(async (nc, { f, value }, signal) => {
      if (f === 'enqueue') return publish(nc, 'q', value);
      return dequeue(nc, signal).catch((error) => {
        if (nc.isClosed()) throw error;
        return { type: 'fail', error: 'unavailable', message: error.message };
      });
    }),
  },
};
