/**
 * Calls the real `crypto.subtle` synchronously. It completes on the real event loop, which a turn cannot wait
 * for, so it runs in a thread that has a loop of its own. Results and errors are then exactly Node's.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';

interface Reply {
  readonly id: number;
  readonly value?: unknown;
  /** Taken apart, because cloning loses the class and the code. */
  readonly error?: { readonly name: string; readonly message: string; readonly code?: number | string };
}

const SOURCE = `
  const { workerData: { port, replies } } = require('node:worker_threads');
  port.on('message', async ({ id, method, args }) => {
    try {
      port.postMessage({ id, value: await require('node:crypto').subtle[method](...args) });
    } catch ({ name, message, code }) {
      port.postMessage({ id, error: { name, message, code } });
    }
    Atomics.add(replies, 0, 1);
    Atomics.notify(replies, 0);
  });`;

const replies = new Int32Array(new SharedArrayBuffer(4));
let port: MessagePort | undefined;
let lastId = 0;

function start(): MessagePort {
  const { port1, port2 } = new MessageChannel();
  const workerData = { port: port2, replies };
  new Worker(SOURCE, {
    eval: true,
    workerData,
    transferList: [port2],
    execArgv: ['--no-warnings'],
    env: {},
  }).unref();
  return port1;
}

export function callSubtle(method: string, args: readonly unknown[]): unknown {
  port ??= start();
  port.postMessage({ id: ++lastId, method, args });
  for (;;) {
    const count = Atomics.load(replies, 0);
    const reply: Reply | undefined = receiveMessageOnPort(port)?.message;
    if (reply === undefined) Atomics.wait(replies, 0, count);
    // An earlier call may have been interrupted by the watchdog.
    if (reply?.id !== lastId) continue;
    if (reply.error === undefined) return reply.value;
    const { name, message, code } = reply.error;
    if (typeof code === 'number') throw new DOMException(message, name);
    const Class = [TypeError, RangeError].find((each) => each.name === name) ?? Error;
    throw Object.assign(new Class(message), code !== undefined && { code });
  }
}
