/** The history of the API servers' objects, as a plain map that is rebuilt from their watch events. */
import { type KubeObject, keyOf, refOf, revisionOf } from '../api/objects.ts';
import type { Registry } from '../api/registry.ts';
import type { WatchEvent } from '../api/requests.ts';

export interface ChangeListener {
  /** Called before the event is applied to `objects`. `old` is the object's previous version. */
  onEvent(event: WatchEvent, old: KubeObject | undefined): void;
  /** Called when `objects` is level with the registry. After a gap, some events were not reported. */
  onLevel?(registry: Registry): void;
}

export class Changes {
  readonly objects: Map<string, KubeObject> = new Map();
  /** By revision. Those that a watch cache dropped within one turn are missing. */
  readonly events: Map<number, WatchEvent> = new Map();
  readonly listeners: ChangeListener[] = [];
  #revision = 0;

  /** Takes the events of a replica that is ahead of all others. */
  follow(registry: Registry): void {
    if (registry.revision <= this.#revision) return;
    const events = registry.watchCache.since(this.#revision);
    if (events === null) {
      this.objects.clear();
      for (const object of registry.list([])) this.objects.set(keyOf(refOf(object)), object);
    }
    for (const event of events ?? []) {
      const key = keyOf(refOf(event.object));
      for (const listener of this.listeners) listener.onEvent(event, this.objects.get(key));
      this.events.set(revisionOf(event.object), event);
      if (event.type === 'DELETED') this.objects.delete(key);
      else this.objects.set(key, event.object);
    }
    this.#revision = registry.revision;
    for (const listener of this.listeners) listener.onLevel?.(registry);
  }

  ofKind<T extends KubeObject>(kind: string): T[] {
    return [...this.objects.values()].filter((each): each is T => each.kind === kind);
  }
}
