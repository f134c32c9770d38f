/**
 * The bundled Kubernetes' replicated vault. A file is sent to all nodes and is durable once a majority has
 * it.
 */
import { type Env, majorityOf, type NodeId } from '../../../src/index.ts';
import type { Message, VaultMessage } from '../messages.ts';
import type { Fetched, Vault } from './vault.ts';

const PUT_MS = 3000;
const GET_MS = 1000;
const ID_RANGE = 0x1_0000_0000_0000;
const NOTHING = new Uint8Array(0);

export class ReplicatedVault implements Vault {
  readonly #env: Env<Message>;
  readonly #own: Vault;
  readonly #puts = new Map<string, (node: NodeId) => void>();
  readonly #gets = new Map<number, (fetched: Fetched) => void>();

  /** `own` is this node's local store. */
  constructor(env: Env<Message>, own: Vault) {
    this.#env = env;
    this.#own = own;
  }

  put(file: string, content: Uint8Array, done: (problem: string | null) => void): void {
    const { nodes } = this.#env;
    const holders = new Set<NodeId>();
    const end = (problem: string | null) => {
      this.#puts.delete(file);
      timer.cancel();
      done(problem);
    };
    const timer = this.#env.after(PUT_MS, () => end('no majority of the nodes has written it down'));
    this.#puts.set(file, (node) => {
      if (holders.add(node).size === majorityOf(nodes.length)) end(null);
    });
    for (const node of nodes) this.#env.send(node, { kind: 'put-file', file, content });
  }

  /** Tries each node in turn, starting with this one. */
  get(file: string, done: (fetched: Fetched) => void): void {
    const tryNext = ([node, ...rest]: readonly NodeId[], fallback: Fetched) => {
      if (node === undefined) done(fallback);
      else
        this.#getFrom(node, file, (fetched) => {
          if (typeof fetched !== 'string') done(fetched);
          else tryNext(rest, fetched === 'silent' ? fetched : fallback);
        });
    };
    tryNext([this.#env.id, ...this.#env.peers], 'missing');
  }

  #getFrom(node: NodeId, file: string, done: (fetched: Fetched) => void): void {
    const id = this.#env.random.int(ID_RANGE);
    const end = (fetched: Fetched) => {
      this.#gets.delete(id);
      timer.cancel();
      done(fetched);
    };
    const timer = this.#env.after(GET_MS, () => end('silent'));
    this.#gets.set(id, end);
    this.#env.send(node, { kind: 'get-file', id, file });
  }

  onMessage(from: NodeId, message: VaultMessage): void {
    if (message.kind === 'file-put') this.#puts.get(message.file)?.(from);
    else if (message.kind === 'file')
      this.#gets.get(message.id)?.(message.content.length > 0 ? message.content : 'missing');
    else if (message.kind === 'put-file')
      this.#own.put(message.file, message.content, (problem) => {
        if (problem === null) this.#env.send(from, { kind: 'file-put', file: message.file });
      });
    else
      this.#own.get(message.file, (fetched) => {
        if (fetched !== 'silent')
          this.#env.send(from, {
            kind: 'file',
            id: message.id,
            content: fetched === 'missing' ? NOTHING : fetched,
          });
      });
  }
}
