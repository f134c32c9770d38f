/** Runs the class in a simulated node, whose process can crash and whose disk can lose unsynced writes. */
import {
  crc32,
  type Env,
  type NodeId,
  type NodeProgram,
  replaceFile,
  type Target,
  valueCodec,
} from 'faultline';
import { BlockIds, type BlockStore } from './block-ids.ts';

const FILE = 'limit';

type Message = { readonly asked: number } | { readonly asked: number; readonly id: string };

/** Implements the class's store on the node's disk. */
export type StoreOf = (env: Env<Message>) => BlockStore;

function checksumOf(digits: string): string {
  return String(crc32(new TextEncoder().encode(digits)));
}

export function encodeLimit(limit: number): Uint8Array {
  return new TextEncoder().encode(`${limit} ${checksumOf(String(limit))}`);
}

/** A corrupted limit may be too low, so the node refuses to start with it. */
function decodeLimit(content: Uint8Array): number {
  const [digits = '', checksum] = new TextDecoder().decode(content).split(' ');
  if (checksum !== checksumOf(digits)) throw new Error('the saved limit is corrupted');
  return Number(digits);
}

const safeStore: StoreOf = ({ disk }) => ({
  save: (limit, done) =>
    replaceFile(disk, FILE, encodeLimit(limit), (error) => {
      if (error !== null) throw new Error('the disk failed');
      done();
    }),
});

function nodeWith(storeOf: StoreOf): (env: Env<Message>) => NodeProgram<Message> {
  return (env) => {
    let ids: BlockIds | null = null;
    return {
      onStart: () =>
        env.disk.read(FILE, (error, content) => {
          const saved = error === null ? decodeLimit(content) : 0;
          ids = new BlockIds(saved, storeOf(env));
        }),
      onMessage: (from, { asked }) => ids?.take((id) => env.send(from, { asked, id: `${env.id}-${id}` })),
    };
  };
}

class IdClient {
  readonly #env: Env<Message>;
  readonly #node: NodeId;
  #asked = 0;
  #done: (completion: { type: 'ok'; value: string }) => void = () => {};

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#node = node;
  }

  invoke(_: unknown, done: (completion: { type: 'ok'; value: string }) => void): void {
    this.#done = done;
    this.#env.send(this.#node, { asked: ++this.#asked });
  }

  onMessage(_: NodeId, message: Message): void {
    if ('id' in message && message.asked === this.#asked) this.#done({ type: 'ok', value: message.id });
  }

  close(): void {}
}

export function targetWith(storeOf: StoreOf): Target<Message> {
  return {
    name: 'block-ids',
    summary: 'a class that gives ids, on each node one',
    protocol: valueCodec(),
    nodeCount: 2,
    program: nodeWith(storeOf),
    clients: { 'unique-ids': (env, node) => new IdClient(env, node) },
  };
}

export default targetWith(safeStore);
