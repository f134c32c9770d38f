/** A small library for nodes: request handlers, RPCs as promises, and the `init` handshake. */
import { createInterface } from 'node:readline';

const RPC_TIMEOUT_MS = 1000;

export const TIMEOUT = 0;
export const NOT_SUPPORTED = 10;
export const CRASH = 13;
export const KEY_DOES_NOT_EXIST = 20;
export const PRECONDITION_FAILED = 22;
export const TXN_CONFLICT = 30;

export class RpcError extends Error {
  constructor(code, text) {
    super(text);
    this.code = code;
  }
}

export class Node {
  id = '';
  /** The other nodes. */
  peers = [];
  #handlers = new Map();
  #pending = new Map();
  #lastMsgId = 0;

  constructor() {
    this.on('init', ({ node_id, node_ids }) => {
      this.id = node_id;
      this.peers = node_ids.filter((id) => id !== node_id);
      console.error(`started as ${node_id}`);
    });
    createInterface({ input: process.stdin }).on('line', (line) => this.#receive(JSON.parse(line)));
  }

  /** The handler returns the fields of the reply, or throws an `RpcError`. */
  on(type, handler) {
    this.#handlers.set(type, handler);
  }

  /** Sends a message that gets no reply. */
  send(dest, body) {
    console.log(JSON.stringify({ src: this.id, dest, body }));
  }

  rpc(dest, body) {
    const msgId = ++this.#lastMsgId;
    this.send(dest, { ...body, msg_id: msgId });
    return new Promise((resolve, reject) => {
      const settle = (reply) => {
        clearTimeout(timer);
        this.#pending.delete(msgId);
        if (reply.type === 'error') reject(new RpcError(reply.code, reply.text));
        else resolve(reply);
      };
      const timer = setTimeout(settle, RPC_TIMEOUT_MS, { type: 'error', code: TIMEOUT, text: 'no reply' });
      this.#pending.set(msgId, settle);
    });
  }

  /** Reads a key of a key-value service. */
  async read(service, key, fallback) {
    try {
      return (await this.rpc(service, { type: 'read', key })).value;
    } catch (error) {
      if (error.code === KEY_DOES_NOT_EXIST) return fallback;
      throw error;
    }
  }

  /** Resolves to whether the key had the value `from`, or did not exist. */
  async cas(service, key, from, to) {
    try {
      await this.rpc(service, { type: 'cas', key, from, to, create_if_not_exists: true });
      return true;
    } catch (error) {
      if (error.code === PRECONDITION_FAILED) return false;
      throw error;
    }
  }

  async #receive({ src, body }) {
    if (body.in_reply_to !== undefined) return this.#pending.get(body.in_reply_to)?.(body);
    let reply;
    try {
      const handler = this.#handlers.get(body.type);
      if (handler === undefined) throw new RpcError(NOT_SUPPORTED, `no handler for ${body.type}`);
      reply = { ...(await handler(body, src)), type: `${body.type}_ok` };
    } catch (error) {
      if (!(error instanceof RpcError)) console.error(error);
      reply = { type: 'error', code: error instanceof RpcError ? error.code : CRASH, text: error.message };
    }
    if (body.msg_id !== undefined) this.send(src, { ...reply, in_reply_to: body.msg_id });
  }
}
