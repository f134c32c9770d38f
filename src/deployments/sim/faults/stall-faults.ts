/** Injects stalls of single threads, and records the call sites that the native servers have reached. */
import type { Crashes, Effect, StallFaults } from '../../../core/cluster.ts';
import {
  ANY_SITE,
  type CallSite,
  matchesSite,
  type SiteUse,
  type StallHit,
  stallTrialOf,
  type ThreadStall,
} from '../../../core/faults/thread-stall.ts';
import type { NodeId } from '../../../core/node.ts';
import { NS_PER_MS } from '../../../core/time.ts';
import type { CallWatch } from '../../../runtimes/program-runtime.ts';
import type { Machine, Process } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** Bounds the table if recursion gives a program ever new stacks. */
const SITES_MAX = 2000;
const STACK_SHOWN_MAX = 4;
/** A server may finish an operator's work after its response, and its followers later still. */
const AFTERMATH_NS = 200 * NS_PER_MS;
/** A site that does not recur must give way to others, but a rare one deserves several waits. */
const MISS_TRIES = 0.25;

interface Use {
  readonly site: CallSite;
  calls: number;
  /** Null once the site has occurred outside an operator's work. */
  works: Set<string> | null;
}

interface Armed {
  readonly fault: ThreadStall;
  /** Those of its sites that no thread has reached yet. */
  waiting: readonly string[];
  readonly hits: StallHit[];
  readonly crashed: NodeId[];
  /** What ends each stall that is in progress, with its node. */
  readonly ends: Map<(cause?: 'killed') => void, NodeId>;
}

export class SimStallFaults implements StallFaults, CallWatch {
  readonly #world: SimWorld;
  readonly #isStarting: (node: NodeId) => boolean;
  /** By id. */
  readonly #uses = new Map<string, Use>();
  /** By id. A fault may wait for a site that only an earlier run has reached. */
  readonly #tries = new Map<string, SiteUse['tries']>();
  readonly #works: string[] = [];
  #aftermath = { work: '', untilNs: -1 };
  readonly #armed: Armed[] = [];
  #isFrozen = false;

  constructor(world: SimWorld, isStarting: (node: NodeId) => boolean) {
    this.#world = world;
    this.#isStarting = isStarting;
  }

  get sites(): (CallSite & SiteUse)[] {
    return Array.from(this.#uses.values(), ({ site, calls, works }) => ({
      ...site,
      calls,
      onlyDuring: [...(works ?? [])],
      tries: this.#tries.get(site.id) ?? {},
    }));
  }

  /** For the search, which must also learn of the sites that faults have waited for and never seen. */
  get uses(): SiteUse[] {
    const unseen = [...this.#tries].filter(([id]) => !this.#uses.has(id));
    return [
      ...this.sites.map(({ id, calls, onlyDuring, tries }) => ({ id, calls, onlyDuring, tries })),
      ...unseen.map(([id, tries]) => ({ id, calls: 0, onlyDuring: [], tries })),
    ];
  }

  /** An operator's work has begun. The result marks its end. */
  onWork(work: string): () => void {
    this.#works.push(work);
    return () => {
      this.#works.splice(this.#works.indexOf(work), 1);
      this.#aftermath = { work, untilNs: this.#world.nowNs + AFTERMATH_NS };
    };
  }

  arm(fault: ThreadStall): Effect {
    this.#armed.push({ fault, waiting: fault.sites, hits: [], crashed: [], ends: new Map() });
    return { count: 0, evidence: {} };
  }

  /** After this call, no stall starts, and no active stall ends by itself. */
  freeze(): void {
    this.#isFrozen = true;
  }

  heal(): Crashes {
    for (const { fault, waiting, ends } of this.#armed) {
      for (const end of ends.keys()) end();
      for (const id of waiting) this.#addTries(id, fault, MISS_TRIES);
    }
    const healed = this.#armed.splice(0);
    const byFault = healed.map((each) => this.#effectOf(each));
    const count = byFault.reduce((sum, each) => sum + each.count, 0);
    return { count, evidence: { byFault }, nodes: [...new Set(healed.flatMap(({ crashed }) => crashed))] };
  }

  #effectOf({ hits, crashed, fault }: Armed): Effect {
    if (hits.length > 0)
      return { count: hits.length, evidence: { stalls: hits, ...crashEvidence(fault, crashed) } };
    const [first = ANY_SITE, ...others] = fault.sites;
    const where = first === ANY_SITE || others.length > 0 ? 'the awaited call sites' : first;
    const reason = `no thread of a native server reached ${fault.call ? `${fault.call} in ` : ''}${where}`;
    return { count: 0, evidence: { reason } };
  }

  /** The sites of a start would look rare, and no later fault could reach them. */
  isWatched({ machine }: Process): boolean {
    return machine.storage !== null && !this.#isStarting(machine.id);
  }

  onCall(site: CallSite): void {
    if (!this.#uses.has(site.id) && this.#uses.size < SITES_MAX)
      this.#uses.set(site.id, { site, calls: 0, works: new Set() });
    const use = this.#uses.get(site.id);
    if (use === undefined) return;
    use.calls++;
    const isAftermath = this.#world.nowNs <= this.#aftermath.untilNs;
    const work = this.#works.at(-1) ?? (isAftermath ? this.#aftermath.work : undefined);
    if (work === undefined) use.works = null;
    else use.works?.add(work);
  }

  dueStall(process: Process, site: CallSite, when: ThreadStall['when']): ReturnType<CallWatch['dueStall']> {
    if (this.#isFrozen) return undefined;
    const armed = this.#armed.find(
      ({ fault, waiting }) =>
        fault.when === when &&
        fault.nodes.includes(process.machine.id) &&
        (fault.call ?? site.call) === site.call &&
        waiting.some((pattern) => matchesSite(pattern, site)),
    );
    return armed && ((release) => this.#begin(armed, process, site, release));
  }

  /** The stalls of a node end with it. */
  onKilled(node: NodeId): void {
    for (const { ends } of this.#armed) for (const [end, each] of ends) if (each === node) end('killed');
  }

  #begin(armed: Armed, process: Process, site: CallSite, release: () => void): void {
    const { fault, hits, ends } = armed;
    const { when, crash, durationMs } = fault;
    const { machine } = process;
    armed.waiting = crash === undefined ? armed.waiting.filter((each) => !matchesSite(each, site)) : [];
    this.#addTries(site.id, fault, 1);
    const beginNs = this.#world.nowNs;
    const stack = site.ownFrames.slice(0, STACK_SHOWN_MAX);
    const hit = { node: machine.id, site: site.id, call: site.call, when, stack, atMs: beginNs / NS_PER_MS };
    const index = hits.push({ ...hit, lastedMs: 0 }) - 1;
    const end = (cause?: 'killed'): void => {
      event.cancel();
      ends.delete(end);
      const crashes = crash !== undefined && process.alive && cause === undefined;
      // A node that has exited by itself has not said when.
      const lastedMs = Math.min(
        (this.#world.nowNs - beginNs) / NS_PER_MS,
        process.alive ? Infinity : durationMs,
      );
      hits[index] = { ...hit, lastedMs, ...(crashes && { crash }) };
      if (crashes) this.#crash(armed, machine);
      else if (cause === undefined) release();
    };
    const event = this.#world.callLater(process, Math.round(durationMs * NS_PER_MS), () => {
      if (!this.#isFrozen) end();
    });
    ends.set(end, machine.id);
  }

  #crash({ fault, crashed }: Armed, machine: Machine): void {
    crashed.push(machine.id);
    if (fault.crash === 'power') this.#world.crash(machine);
    else this.#world.kill(machine);
  }

  #addTries(id: string, fault: ThreadStall, count: number): void {
    const [tries = {}, trial] = [this.#tries.get(id), stallTrialOf(fault)];
    this.#tries.set(id, { ...tries, [trial]: (tries[trial] ?? 0) + count });
  }
}

/** The fields with which `kill` and `power` name their victims. */
function crashEvidence({ crash }: ThreadStall, crashed: readonly NodeId[]): Effect['evidence'] {
  return crashed.length === 0 ? {} : { [crash === 'power' ? 'cut' : 'killed']: crashed };
}
