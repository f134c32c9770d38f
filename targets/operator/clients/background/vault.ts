/** Uses the replicated vault from a client, as an operator would whose cache is ahead of every node's. */
import { type Env, type NodeId, scopedEnv, type Timer } from '../../../../src/index.ts';
import { Timers } from '../../../shared/timers.ts';
import type { Message } from '../../messages.ts';
import { ReplicatedVault } from '../../vault/replicated-vault.ts';
import { DiskVault } from '../../vault/vault.ts';
import { check } from './http.ts';

/** No run reaches this revision, so no node can know that these files are garbage. */
export const FUTURE_BACKUP = 'backup-ffffffff-ffff-4fff-8fff-ffffffffffff-999999999999-';

export class VaultSession {
  readonly #timers: Timers;
  readonly #vault: ReplicatedVault;
  readonly #holders = new Set<NodeId>();
  #hasTimedOut = false;
  #isOver = false;

  constructor(env: Env<Message>, node: NodeId, id: string) {
    const own: Env<Message> = {
      ...scopedEnv(env, { files: '', wrap: (message: Message) => message }),
      id: node,
      peers: env.nodes.filter((each) => each !== node),
      after: (ms, fn) => this.#after(ms, fn),
    };
    this.#timers = new Timers(env);
    this.#vault = new ReplicatedVault(own, new DiskVault(env.disk));
    const [file, content] = [`${FUTURE_BACKUP}${id}-0`, [env.random.int(256)]];
    this.#vault.put(file, Uint8Array.from(content), (problem) => {
      const hasMajority = 2 * this.#holders.size > env.nodes.length;
      check(
        'a write ends with a majority or a timeout',
        problem === null ? hasMajority : this.#hasTimedOut,
        true,
      );
      this.#read(
        problem === null
          ? [
              [file, content],
              [`${file}0`, 'missing'],
              ['invalid', 'missing'],
            ]
          : [],
      );
    });
  }

  #after(ms: number, fn: () => void): Timer {
    let isCancelled = false;
    this.#timers.after(ms, () => {
      if (isCancelled) return;
      this.#hasTimedOut = true;
      fn();
    });
    return {
      cancel() {
        isCancelled = true;
      },
    };
  }

  /** A file is missing only if every node says so. */
  #read([first, ...rest]: readonly (readonly [file: string, expected: unknown])[]): void {
    this.#hasTimedOut = false;
    if (first === undefined) this.close();
    else
      this.#vault.get(first[0], (fetched) => {
        const what = `the file ${first[0]}`;
        if (typeof fetched === 'string') check(what, fetched, this.#hasTimedOut ? 'silent' : first[1]);
        else check(what, [...fetched], first[1]);
        this.#read(rest);
      });
  }

  onMessage(from: NodeId, message: Message): void {
    if (this.#isOver || (message.kind !== 'file-put' && message.kind !== 'file')) return;
    if (message.kind === 'file-put') this.#holders.add(from);
    this.#vault.onMessage(from, message);
  }

  close(): void {
    this.#isOver = true;
    this.#timers.cancelAll();
  }
}
