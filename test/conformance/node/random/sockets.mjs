// Random calls on TCP connections, with writes that exceed the buffers.
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** More than any kernel buffers for a peer that does not read. */
const HUGE = Buffer.alloc(48 << 20, 'huge');

function observe(socket) {
  const seen = { events: [], chunks: [], bytes: 0 };
  for (const event of ['end', 'finish']) socket.on(event, () => seen.events.push(event));
  socket.on('error', (error) => seen.events.push(`${error.syscall} ${error.code}`));
  seen.closed = new Promise((resolve) =>
    socket.on('close', (hadError) => resolve(seen.events.push(`close ${hadError}`))),
  );
  socket.on('data', (chunk) => {
    seen.chunks.push(chunk);
    seen.bytes += chunk.length;
  });
  return seen;
}

async function connectedPair(isUnix) {
  const server = net.createServer();
  await once(isUnix ? server.listen('s.sock') : server.listen(0, '127.0.0.1'), 'listening');
  const client = isUnix ? net.connect('s.sock') : net.connect(server.address().port, '127.0.0.1');
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  return [client, accepted];
}

/** Returns what was written, and the order of the callbacks. */
async function write({ int, pick, bytes }, writer, reader) {
  const [written, completed, writes] = [[], [], []];
  const send = (data) => {
    const id = written.push(Buffer.from(data));
    writes.push(
      new Promise((resolve) => writer.write(data, (error) => resolve(completed.push(error?.code ?? id)))),
    );
  };
  const steps = [
    () => send(bytes()),
    () => send(bytes()),
    () => send(`é${bytes()}`),
    () => {
      writer.cork();
      for (let count = int(4); count > 0; count--) send(bytes());
      writer.uncork();
    },
    () => reader.pause(),
    () => reader.resume(),
    () => sleep(int(3)),
    () => reader.resume() && Promise.all(writes),
  ];
  for (let count = int(8); count > 0; count--) await pick(steps)();
  reader.resume();
  await Promise.all(writes);
  return { written, completed };
}

export async function sockets(random) {
  const isUnix = random.int(3) === 0;
  const pair = await connectedPair(isUnix);
  const [writer, reader] = random.int(2) === 0 ? pair : pair.reverse();
  const [atWriter, atReader] = [observe(writer), observe(reader)];
  const [forth, back] = await Promise.all([
    write(random.fork(), writer, reader),
    write(random.fork(), reader, writer),
  ]);
  // Unread data would turn a close into a reset.
  for (const [socket, seen, { written }] of [
    [reader, atReader, forth],
    [writer, atWriter, back],
  ])
    while (seen.bytes < Buffer.concat(written).length) await once(socket, 'data');
  const endings = {
    end: () => writer.end(),
    'end with data': () => writer.end(forth.written[forth.written.push(random.bytes()) - 1]),
    destroy: () => writer.destroy(),
    destroySoon() {
      writer.write(forth.written[forth.written.push(random.bytes()) - 1]);
      writer.destroySoon();
    },
    'destroy during a large write'() {
      writer.write(forth.written[forth.written.push(HUGE) - 1], (error) =>
        forth.completed.push(error?.code ?? 'cut'),
      );
      writer.destroy();
    },
    ...(isUnix ? {} : { reset: () => writer.resetAndDestroy() }),
  };
  const [ending, end] = random.pick(Object.entries(endings));
  end();
  await Promise.all([atWriter.closed, atReader.closed]);
  const summary = ({ written, completed }, { chunks, events }) => {
    const [sent, received] = [Buffer.concat(written), Buffer.concat(chunks)];
    const isPrefix = sent.subarray(0, received.length).equals(received);
    const arrival = !isPrefix ? 'garbled' : received.length < sent.length ? 'truncated' : 'whole';
    return `${sent.length} bytes ${arrival}; callbacks ${completed}; the receiver saw ${events}`;
  };
  return [`${isUnix ? 'unix' : 'tcp'}, ${ending}`, summary(forth, atReader), summary(back, atWriter)];
}
