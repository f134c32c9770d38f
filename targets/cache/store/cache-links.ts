/**
 * A store's links to the caches. They drop duplicate messages, and batch the items of a turn into one message
 * per cache. Caches are identified by their index in `env.nodes`.
 */
import type { Env } from '../../../src/index.ts';
import type { Message, ToCache } from '../messages.ts';

/** Upper bound of the random incarnation number. */
const INCARNATIONS = 0x4000_0000;

interface Link {
  /** The cache's incarnation, and the number of its last message. */
  incarnation: number;
  received: number;
  sent: number;
  items: ToCache[];
}

export class CacheLinks {
  /** Identifies this start of the store. */
  readonly incarnation: number;
  readonly #env: Env<Message>;
  readonly #links: readonly Link[];

  constructor(env: Env<Message>) {
    this.incarnation = 1 + env.random.int(INCARNATIONS);
    this.#env = env;
    this.#links = env.nodes.map(() => ({ incarnation: 0, received: 0, sent: 0, items: [] }));
  }

  /** Records the cache's incarnation, and returns true if it is a new one. */
  hasRestarted(cache: number, incarnation: number): boolean {
    const link = this.#links[cache]!;
    if (incarnation === link.incarnation) return false;
    link.incarnation = incarnation;
    link.received = 0;
    return true;
  }

  incarnationOf(cache: number): number {
    return this.#links[cache]!.incarnation;
  }

  /** Records the message number, and returns false for a duplicate. */
  accept(cache: number, number: number): boolean {
    const link = this.#links[cache]!;
    if (number <= link.received) return false;
    link.received = number;
    return true;
  }

  send(cache: number, item: ToCache): void {
    this.#links[cache]!.items.push(item);
  }

  flush(): void {
    for (const [cache, link] of this.#links.entries()) {
      if (link.items.length === 0) continue;
      const { items } = link;
      link.items = [];
      const frame = { incarnation: this.incarnation, number: ++link.sent, items };
      this.#env.send(this.#env.nodes[cache]!, { kind: 'to-cache', ...frame });
    }
  }
}
