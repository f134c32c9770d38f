/** Sums up the call sites of earlier seeds, so that later ones stall threads where none has been stalled. */
import type { SiteUse, StallTrial } from '../../core/faults/thread-stall.ts';

export class KnownSites {
  readonly #byId = new Map<string, SiteUse>();
  /** Undefined until a seed has shown that threads can be stalled. */
  list: readonly SiteUse[] | undefined;

  add(sites: readonly SiteUse[]): void {
    for (const site of sites)
      if (site.calls > 0 || this.#byId.has(site.id))
        this.#byId.set(site.id, merged(site, this.#byId.get(site.id)));
    this.list = [...this.#byId.values()];
  }
}

function merged(next: SiteUse, known: SiteUse | undefined): SiteUse {
  if (known === undefined) return next;
  const tries = { ...known.tries };
  for (const [trial, count] of Object.entries(next.tries) as [StallTrial, number][])
    tries[trial] = (tries[trial] ?? 0) + count;
  const isRoutine = known.onlyDuring.length === 0 || (next.calls > 0 && next.onlyDuring.length === 0);
  const onlyDuring = isRoutine ? [] : [...new Set([...known.onlyDuring, ...next.onlyDuring])];
  return { id: next.id, calls: known.calls + next.calls, onlyDuring, tries };
}
