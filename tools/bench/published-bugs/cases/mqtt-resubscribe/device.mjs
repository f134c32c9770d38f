/** A device that receives jobs over MQTT, and records each job as an empty file. */
import { open, readdir, writeFile } from 'node:fs/promises';
import mqtt from 'mqtt';

const directory = await open('.');
const methods = {
  async submit(job) {
    await writeFile(String(job), '');
    await directory.sync();
  },
  done: () => readdir('.'),
};

// With a persistent session, the broker queues requests while the device is offline.
const client = mqtt.connect(process.env.BROKER_URL, { clientId: 'device', clean: false, keepalive: 10 });
client.on('error', (error) => console.error(error.message));
client.on('connect', () => client.subscribe('requests', { qos: 1 }));
client.on('message', async (_topic, payload) => {
  const { id, method, job } = JSON.parse(payload);
  try {
    client.publish('replies', JSON.stringify({ id, result: await methods[method](job) }));
  } catch (error) {
    console.error(`${method} failed: ${error.message}`);
  }
});
