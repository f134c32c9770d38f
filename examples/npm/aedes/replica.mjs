/** A replica that broadcasts its updates with MQTT.js, in a persistent session. */
import mqtt from 'mqtt';
import { apply, serveReplica } from '../broadcast-replica.mjs';

const { ID, HOSTS, PEER_PORT, SETTINGS } = process.env;
const { qos, presenceQos, onPublishError } = JSON.parse(SETTINGS);
const [broker] = HOSTS.split(',');

const client = mqtt.connect(`mqtt://${broker}:${PEER_PORT}`, { clientId: ID, clean: false, keepalive: 2 });
client.on('connect', () => console.log('connected'));
client.on('error', (error) => console.log(error.message));
// QoS 1 is at least once, so the replica discards duplicates. QoS 2 is exactly once.
const received = new Set();
client.on('message', (topic, payload) => {
  const update = topic === 'updates' && JSON.parse(payload);
  if (!update || update.origin === ID || received.has(update.id)) return;
  if (qos === 1) received.add(update.id);
  apply(update);
});
await client.subscribeAsync(['updates', 'presence'], { qos });

// Unrelated traffic on another topic.
setInterval(
  () => client.connected && client.publish('presence', ID, { qos: Math.min(qos, presenceQos) }),
  200,
);

serveReplica(function publish(update) {
  client.publish('updates', JSON.stringify(update), { qos }, (error) => {
    if (!error) return;
    console.log(`update ${update.id} was not published: ${error.message}`);
    if (onPublishError === 'retry') setTimeout(publish, 100, update);
  });
});
