/**
 * The watch cache of recent events. A client that asks for older ones has missed some and must relist ("410
 * Gone").
 */
import { assert } from '../../../src/index.ts';
import { revisionOf } from './objects.ts';
import type { WatchEvent } from './requests.ts';

export class WatchCache {
  readonly #capacity: number;
  #events: WatchEvent[] = [];
  /** Events up to this revision have been compacted. */
  #compactedRevision = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  push(event: WatchEvent): void {
    const last = this.#events.at(-1);
    const previous = last === undefined ? this.#compactedRevision : revisionOf(last.object);
    assert(revisionOf(event.object) === previous + 1, 'each revision has one event');
    this.#events.push(event);
    // Compacts only at twice the limit, so that each event is copied at most once.
    if (this.#events.length <= 2 * this.#capacity) return;
    const dropped = this.#events.length - this.#capacity;
    this.#compactedRevision = revisionOf(this.#events[dropped - 1]!.object);
    this.#events = this.#events.slice(dropped);
  }

  beginAt(revision: number): void {
    this.#events = [];
    this.#compactedRevision = revision;
  }

  /** The events after the revision, in order, or null if some have been compacted. */
  since(revision: number): readonly WatchEvent[] | null {
    if (revision < this.#compactedRevision) return null;
    let first = this.#events.length;
    while (first > 0 && revisionOf(this.#events[first - 1]!.object) > revision) first--;
    return this.#events.slice(first);
  }
}
