/** The eventual part of a node: hands each message to the layer that it concerns. */
import type { NodeId } from '../../../src/index.ts';
import type { Request } from '../requests.ts';
import type { Asker } from './core.ts';
import { Handover } from './handover.ts';
import type { PeerItem } from './messages.ts';
import type { RingState } from './ring.ts';

/** Whoever hears them, and whatever ring he knows. */
const FOR_ALL: readonly PeerItem['kind'][] = ['news', 'forward', 'back'];

export class Replica extends Handover {
  onRequests(client: NodeId, requests: readonly Request[]): void {
    if (!this.isRunning) return;
    const asker = { client, via: this.me };
    for (const request of requests) this.#onRequest(asker, request);
  }

  /** Only owners of a key can answer for it. */
  #onRequest(asker: Asker, request: Request): void {
    const takers = this.ring.takersOf(this.store.partitionOf(request.key));
    if (!takers.includes(this.me)) this.#forward(asker, request, takers);
    else if (request.f === 'get') this.onRead(asker, request);
    else this.onWrite(asker, request);
  }

  #forward(asker: Asker, request: Request, takers: readonly number[]): void {
    const taker = takers.find((each) => this.isHeard(each));
    if (taker === undefined || asker.via !== this.me) {
      this.refuse(asker, request, 'unavailable');
    } else this.say(taker, { kind: 'forward', client: asker.client, request });
  }

  /** Only nodes that know the same ring count for each other. */
  onPeerItems(from: NodeId, epoch: number, items: readonly PeerItem[]): void {
    const peer = this.env.nodes.indexOf(from);
    if (!this.isRunning || peer < 0) return;
    if (epoch === this.ring.epoch) this.heard(peer);
    else if (epoch < this.ring.epoch) this.say(peer, { kind: 'news', ring: this.ring.state });
    for (const item of items)
      if (epoch === this.ring.epoch || FOR_ALL.includes(item.kind)) this.#onItem(peer, item);
  }

  #onItem(from: number, item: PeerItem): void {
    switch (item.kind) {
      case 'batch':
        this.onBatch(from, item);
        return;
      case 'taken':
        this.onTaken(from, item);
        return;
      case 'beat':
        this.onPeerBeat(from, item);
        return;
      case 'call':
        this.sayBeat(from);
        return;
      case 'ask':
        this.onAsk(from, item);
        return;
      case 'told':
        this.onTold(from, item);
        return;
      case 'mend':
        this.onMend(from, item);
        return;
      case 'mended':
        this.onMended(from, item);
        return;
      case 'roots':
        this.onRoots(from, item);
        return;
      case 'leaves':
        this.onLeaves(from, item);
        return;
      case 'keys':
        this.onKeys(from, item);
        return;
      case 'wanted':
        this.onWanted(from, item);
        return;
      case 'copies':
        this.onCopies(from, item);
        return;
      case 'copied':
        this.onCopied(from, item);
        return;
      case 'funeral':
        this.onFuneral(from, item);
        return;
      case 'farewell':
        this.onFarewell(from, item);
        return;
      case 'news':
        this.#onNews(item.ring);
        return;
      case 'forward':
        this.#onRequest({ client: item.client, via: from }, item.request);
        return;
      case 'back':
        this.reply({ client: item.client, via: this.me }, item.reply);
    }
  }

  /** The first ring must be the latest of all (`ring-keeper.ts`), and nobody knows that of his own. */
  #onNews(state: RingState): void {
    if (this.ring.epoch > 0) this.adopt(state);
  }

  get ringState(): RingState {
    return this.ring.state;
  }

  // ---- what others may know ---------------------------------------------------------------------

  role(): string {
    return this.isRunning ? 'replica' : 'starting';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { size: keys, bytes, graves } = this.store;
    return { keys, bytes, deleted: graves.size, latest: this.latest, epoch: this.ring.epoch };
  }
}
