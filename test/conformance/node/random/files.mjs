// Random calls of the file system, in each of its forms.
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';

const CALLS = 15;
const NAMES = ['a', 'a', 'b', 'b', 'c', 'missing/d'];
const FORMS = {
  sync: (name, ...args) => fs[`${name}Sync`](...args),
  callback: (name, ...args) => promisify(fs[name])(...args),
  promise: (name, ...args) => fs.promises[name](...args),
};

const digest = (bytes) => `${bytes.length} ${createHash('md5').update(bytes).digest('hex')}`;

async function withHandle(file, flags, use) {
  const handle = await fs.promises.open(file, flags);
  return use(handle).finally(() => handle.close());
}

function callsOf({ int, pick, bytes }, form, file) {
  const flags = pick(['w', 'a', 'r+', 'wx', 'a+']);
  return {
    writeFile: () => form('writeFile', file, bytes(), { flag: flags }),
    appendFile: () => form('appendFile', file, bytes()),
    readFile: async () => digest(await form('readFile', file)),
    truncate: () => form('truncate', file, int(1_000_000)),
    rename: () => form('rename', file, pick(NAMES)),
    copyFile: () => form('copyFile', file, pick(NAMES)),
    unlink: () => form('unlink', file),
    stat: async () => (await form('stat', file)).size,
    write: () =>
      withHandle(file, flags, async (handle) => {
        const data = bytes();
        const { bytesWritten } = await handle.write(data, 0, data.length, pick([null, int(700_000)]));
        await handle.writeFile(bytes());
        return bytesWritten;
      }),
    read: () =>
      withHandle(file, 'r', async (handle) => {
        const read = await handle.read(Buffer.alloc(600_000), 0, 600_000, int(700_000));
        return digest(read.buffer.subarray(0, read.bytesRead));
      }),
    writeStream: () => pipeline(Readable.from([bytes(), bytes()]), fs.createWriteStream(file, { flags })),
    readStream: async () => digest(await buffer(fs.createReadStream(file, { start: int(1000) }))),
  };
}

export async function files(random) {
  const log = [];
  for (let i = 0; i < CALLS; i++) {
    const [formName, form] = random.pick(Object.entries(FORMS));
    const file = random.pick(NAMES);
    const [name, call] = random.pick(Object.entries(callsOf(random, form, file)));
    const result = await (async () => call())().catch((error) => `${error.code} ${error.syscall}`);
    log.push(`${formName} ${name} ${file}: ${result}`);
  }
  for (const name of fs.readdirSync('.'))
    if (NAMES.includes(name)) log.push(`${name}: ${digest(fs.readFileSync(name))}`);
  return log;
}
