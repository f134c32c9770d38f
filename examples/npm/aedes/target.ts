/** An aedes broker, and replicas that exchange their updates through it with MQTT.js. */
import type { MultiRoleTarget } from 'faultline';
import { operationClient, PEER_PORT, PORT, script } from '../operation-client.ts';

const aedes: MultiRoleTarget = {
  name: 'aedes',
  summary: 'counters and a set, replicated over MQTT',
  roles: {
    broker: { ports: [PEER_PORT], command: script(new URL('./broker.mjs', import.meta.url)) },
    replica: {
      count: 2,
      after: ['broker'],
      ports: [PORT],
      command: script(new URL('./replica.mjs', import.meta.url)),
    },
  },
  clientRole: 'replica',
  clients: { crdt: operationClient },
  settings: {
    persistence: {
      doc: "aedes's default store, or the same with a fix that tells PUBREL packets apart",
      default: 'default',
      choices: ['default', 'patched'],
    },
    enqueueMs: { doc: 'how long the store takes to queue a message, as a database would', default: 0 },
    qos: { doc: 'the QoS of updates', default: 2, choices: [1, 2] },
    presenceQos: {
      doc: 'a lower QoS for the presence messages on another topic',
      default: 2,
      choices: [0, 1, 2],
    },
    onPublishError: {
      doc: 'what a replica does if a publish fails',
      default: 'log',
      choices: ['log', 'retry'],
    },
  },
};

export default aedes;
