/** Receives jobs over NATS, and records each job as an empty file. */
import { open, readdir, writeFile } from 'node:fs/promises';
import { codec, connection } from './connection.mjs';

const directory = await open('.');
const methods = {
  async submit(job) {
    await writeFile(String(job), '');
    await directory.sync();
  },
  done: () => readdir('.'),
};

async function handle(message) {
  const { method, job } = codec.decode(message.data);
  message.respond(codec.encode(await methods[method](job)));
}

for await (const message of connection.subscribe('jobs', { queue: 'workers' }))
  handle(message).catch((error) => console.error(error.message));
