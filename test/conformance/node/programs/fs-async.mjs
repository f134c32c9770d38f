/** The callback, promise, FileHandle, stream and watcher forms of `node:fs`. */
import { once } from 'node:events';
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import gracefulFs from 'graceful-fs';
import { describe, print, show } from './fs/show.mjs';

const text = (path) => fs.readFileSync(path, 'utf8');

/** The arguments that the callback receives. */
function called(call, ...args) {
  return new Promise((resolve) => {
    call(...args, (first, ...rest) => resolve([first instanceof Error ? describe(first) : first, ...rest]));
  });
}

async function eventsOf(stream) {
  const events = [];
  for (const name of ['open', 'ready', 'end', 'finish']) stream.on(name, () => events.push(name));
  stream.on('data', (chunk) => events.push(String(chunk))).on('error', (error) => events.push(error.code));
  await new Promise((resolve) => stream.on('close', resolve));
  return events;
}

async function withHandle(path, flags, use) {
  const handle = await fsp.open(path, flags);
  return use(handle).finally(() => handle.close());
}

await show({
  writeFile: () => called(fs.writeFile, 'f', 'one\ntwo\n'),
  readFile: () => called(fs.readFile, 'f', 'utf8'),
  readMissing: () => called(fs.readFile, 'x'),
  mkdir: () => called(fs.mkdir, 'd'),
  exists: async () => [await called(fs.exists, 'f'), await promisify(fs.exists)('x')],
  read: () => called(fs.read, fs.openSync('f'), Buffer.alloc(3), 0, 3, 1),
  readWithOptions: () => called(fs.read, fs.openSync('f'), { buffer: Buffer.alloc(2), position: 4 }),
  write: () => called(fs.write, fs.openSync('w', 'w'), 'text'),
  writeFails: () => called(fs.write, fs.openSync('w', 'r'), 'text'),
  promisified: () => promisify(fs.read)(fs.openSync('f'), Buffer.alloc(2), 0, 2, null),
  noCallback: () => fs.unlink('f'),
  invalidThrowsAtOnce: () => fs.stat(5, () => {}),
  async laterThanTicks() {
    const order = [];
    const done = called(fs.stat, 'f').then(() => order.push('stat'));
    process.nextTick(() => order.push('tick'));
    return done.then(() => order);
  },

  sameModule: () => fs.promises === fsp,
  promises: async () => [await fsp.appendFile('f', 'three'), await fsp.readFile('f', 'utf8')],
  rejects: () => fsp.rename('x', 'y'),
  invalidRejects: () => fsp.stat(5).catch(describe),
  aborted: () => fsp.writeFile('aborted', 'x', { signal: AbortSignal.abort() }),
  chunks: async () => [await fsp.writeFile('c', Readable.from(['a', Buffer.from('b')])), text('c')],
  async opendir() {
    const names = [];
    for await (const entry of await fsp.opendir('.')) names.push(entry.name);
    return names.sort();
  },

  handle: () =>
    withHandle('h', 'w+', async (handle) => [
      await handle.write('abc'),
      await handle.writev([Buffer.from('d')]),
      await handle.appendFile('ef'),
      await handle.read(Buffer.alloc(2), 0, 2, 1),
      (await handle.read({ position: 4 })).bytesRead,
      await handle.truncate(4),
      await handle.sync(),
      (await handle.stat()).size,
    ]),
  handleAsFile: () => withHandle('f', 'r', (handle) => fsp.readFile(handle, 'utf8')),
  async handleClosed() {
    const handle = await fsp.open('h', 'a');
    const [written] = await Promise.all([handle.write('!'), handle.close()]);
    return [written, handle.fd, await handle.close(), await handle.stat().catch((error) => error.code)];
  },
  async lines() {
    const lines = [];
    for await (const line of (await fsp.open('f')).readLines()) lines.push(line);
    return lines;
  },

  readStream: () => eventsOf(fs.createReadStream('f', { start: 1, end: 6, highWaterMark: 4 })),
  readStreamFails: () => eventsOf(fs.createReadStream('x')),
  async writeStream() {
    const stream = fs.createWriteStream('s', { flags: 'a', flush: true });
    stream.write('a');
    stream.write('b');
    return [
      await eventsOf(stream.end('c')),
      stream.bytesWritten,
      stream instanceof fs.WriteStream,
      text('s'),
    ];
  },
  async handleStream() {
    const handle = await fsp.open('copy', 'w');
    await pipeline(fs.createReadStream('f'), handle.createWriteStream());
    return [handle.fd, text('copy')];
  },
  async graceful() {
    await pipeline(gracefulFs.createReadStream('f'), gracefulFs.createWriteStream('g'));
    return [await called(gracefulFs.readFile, 'g', 'utf8'), await called(gracefulFs.readdir, 'd')];
  },

  async watch() {
    const events = [];
    const watcher = fs.watch('d', (event, name) => events.push(`${event} ${name}`));
    fs.writeFileSync('d/a', 'x');
    fs.renameSync('d/a', 'd/b');
    fs.chmodSync('d/b', 0o600);
    fs.unlinkSync('d/b');
    fs.mkdirSync('d/last');
    while (!events.includes('rename last')) await sleep(5);
    watcher.close();
    await once(watcher, 'close');
    return events;
  },
  watchMissing: () =>
    Promise.resolve('x')
      .then(fs.watch)
      .catch((error) => [error.code, error.syscall]),
  async watchIterator() {
    setImmediate(() => fs.appendFileSync('f', '!'));
    for await (const { eventType, filename } of fsp.watch('f')) return [eventType, filename];
  },
  async watchFile() {
    const watcher = fs.watchFile('polled', { interval: 5 }, () => {});
    const sizes = async () => (await once(watcher, 'change')).map((stats) => [stats.isFile(), stats.size]);
    const missing = await sizes();
    fs.renameSync('c', 'polled');
    const created = await sizes();
    fs.unlinkSync('polled');
    const removed = await sizes();
    fs.unwatchFile('polled');
    return [missing, created, removed];
  },
});

// An operation in flight keeps the process alive.
fs.readFile('s', 'utf8', (_, content) => print('last', content));
