/**
 * Without faultline: `node second-disconnect.mjs` publishes while MQTT.js resends its stored messages, and
 * cuts the connection again. Messages published while offline are stored and arrive; that one is discarded.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aedes } from 'aedes';
import mqtt from 'mqtt';

const broker = await Aedes.createBroker();
const server = createServer(broker.handle).listen(0, '127.0.0.1');
await once(server, 'listening');
const received = new Set();
broker.on('publish', ({ topic, payload }) => topic === 'topic' && received.add(String(payload)));

const options = { clientId: 'publisher', clean: false, reconnectPeriod: 50 };
const client = await mqtt.connectAsync(`mqtt://127.0.0.1:${server.address().port}`, options);
const publish = (message) =>
  client.publish(
    'topic',
    message,
    { qos: 1 },
    (error) => error && console.log(`${message}: ${error.message}`),
  );

client.stream.destroy();
await once(client, 'close');
publish('while offline');
client.on('packetsend', function onResend({ cmd, payload }) {
  if (cmd !== 'publish' || payload !== 'while offline') return;
  client.off('packetsend', onResend);
  process.nextTick(() => {
    publish('while resending');
    client.stream.destroy();
  });
});
await sleep(1000);
console.log('the broker received', [...received]);
process.exit();
