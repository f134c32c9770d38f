/** Without faultline: `node burst.mjs` publishes three QoS 2 messages at once to a persistent session. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aedes } from 'aedes';
import mqtt from 'mqtt';

const broker = await Aedes.createBroker();
const server = createServer(broker.handle).listen(0, '127.0.0.1');
await once(server, 'listening');
const url = `mqtt://127.0.0.1:${server.address().port}`;

const received = [];
const subscriber = await mqtt.connectAsync(url, { clientId: 'subscriber', clean: false });
subscriber.on('message', (_topic, payload) => received.push(String(payload)));
await subscriber.subscribeAsync('topic', { qos: 2 });

const publisher = await mqtt.connectAsync(url);
await Promise.all(['a', 'b', 'c'].map((message) => publisher.publishAsync('topic', message, { qos: 2 })));
await sleep(500);
console.log('published a,b,c; received', received.join());
process.exit();
