/**
 * Watches the events of simulated nodes, and fires some of them as triggers. Each distinct event has its own
 * cooldown, so a rare one (an election, a snapshot) is hit about as often as a frequent one (a heartbeat).
 */

import {
  ANY_TRIGGER,
  areTriggeredFaultsLong,
  matchesTrigger,
  type TRIGGERS,
  type Trigger,
  type TriggerSource,
  type TriggerSpec,
} from '../core/faults/trigger.ts';
import { logEventName } from '../core/log-event-name.ts';
import type { NodeId } from '../core/node.ts';
import type { NodeHappening } from '../core/node-event.ts';
import { type Fork, hash3, hashString, KeyedRandom, type Random, seedBits } from '../core/random.ts';
import type { LogEvent } from '../env/env.ts';
import type { Packet } from './network.ts';
import type { Machine, Process } from './process.ts';
import type { SimWorld, WorldObserver } from './world.ts';

interface TriggerOptions extends TriggerSpec {
  readonly seed: number;
  readonly forks?: readonly Fork[] | undefined;
}

interface Pace {
  /** The share of the distinct events that `any` enables in a run. With few, each is hit repeatedly. */
  readonly enabledRatios: readonly number[];
  /** An armed event does not always fire, or the first step of an election would hide all later ones. */
  readonly fireRatio: number;
  /** The mean time between two triggers, in nemesis intervals. */
  readonly pauseRatio: number;
}

const BRIEF_FAULTS: Pace = { enabledRatios: [0.15, 0.4, 1], fireRatio: 0.5, pauseRatio: 1 };
/** A run has time for only a few, so each should hit another step. */
const LONG_FAULTS: Pace = { enabledRatios: [1], fireRatio: 0.05, pauseRatio: 0.3 };
/** Some bugs need the same fault several times in a row, so this share of the cooldowns is skipped. */
const REPEAT_RATIO = 0.3;
/** Bounds the table if a program puts values into the names of its events. */
const NAMES_MAX = 256;
/** The method and the start of the path of an HTTP request; the rest of a path tends to be a key. */
const PACKET_WORDS = 4;

interface Slot {
  readonly event: string;
  /** Infinity if the event is disabled. */
  armedAtNs: number;
}

type Category = keyof typeof TRIGGERS;

export class SimTriggers implements WorldObserver, TriggerSource {
  latest: Trigger | null = null;
  onFire: () => void = () => {};
  readonly #world: SimWorld;
  #options: TriggerSpec;
  readonly #random: Random;
  readonly #forks: Fork[];
  #seed: number;
  #slots = emptySlots();
  #enabledCount = 0;
  #isStarted = false;
  /** The latest armed send. Many programs write only after sending, so the disk is checked after the turn. */
  #sent: { readonly slot: Slot; readonly to: NodeId; readonly turn: number } | null = null;
  /** By machine index, as of the node's previous turn. */
  readonly #processes: (Process | undefined)[] = [];
  readonly #roles: (string | undefined)[] = [];

  constructor(world: SimWorld, options: TriggerOptions) {
    this.#world = world;
    this.#options = options;
    this.#random = world.noise('triggers');
    this.#forks = [...(options.forks ?? [])];
    this.#seed = options.seed;
  }

  start(): void {
    this.#isStarted = true;
  }

  reset(spec: TriggerSpec): void {
    this.#options = spec;
    this.#isStarted = false;
    this.#slots = emptySlots();
    this.#enabledCount = 0;
  }

  get #pace(): Pace {
    return areTriggeredFaultsLong(this.#options.intervalMs) ? LONG_FAULTS : BRIEF_FAULTS;
  }

  afterTurn(machine: Machine): void {
    const { index, process } = machine;
    if (process === null) return;
    const role = process.handler?.role?.();
    const sent = this.#sent;
    if (sent?.turn === this.#world.eventCount && machine.storage!.isUnsynced)
      this.#offer(sent.slot, machine, sent.to);
    if (this.#processes[index] !== process) this.#offer(this.#slot('start', ''), machine);
    else if (role !== this.#roles[index]) this.#offer(this.#slot('role', String(role)), machine);
    this.#processes[index] = process;
    this.#roles[index] = role;
  }

  onLog(machine: Machine, { name }: LogEvent): void {
    this.#offer(this.#slot('log', name), machine);
  }

  onHappening(machine: Machine, what: NodeHappening): void {
    if (what.kind === 'synced') this.#offer(this.#slot('file', 'synced'), machine);
    else if (what.kind === 'file') this.#offer(this.#slot('file', what.text.split(' ', 1)[0]!), machine);
  }

  onSend(from: Machine, to: NodeId, message: unknown): void {
    this.#onSend(from, to, nameOf(message));
  }

  onPacket(from: Machine, to: NodeId, packet: Packet): void {
    if (packet.isControl) return;
    this.#onSend(from, to, logEventName(nameOf(packet.describe()), PACKET_WORDS));
  }

  #onSend(from: Machine, to: NodeId, name: string): void {
    const slot = this.#slot('unsynced-send', name);
    if (slot.armedAtNs <= this.#world.nowNs) this.#sent = { slot, to, turn: this.#world.eventCount };
    this.#offer(this.#slot('send', name), from, to);
  }

  #offer(slot: Slot, { id: node }: Machine, to?: NodeId): void {
    const { nowNs, nodes } = this.#world;
    if (slot.armedAtNs > nowNs || !this.#isStarted || this.latest?.timeNs === nowNs) return;
    if (this.#options.eligibleNodes?.includes(node) === false || !this.#random.chance(this.#pace.fireRatio))
      return;
    slot.armedAtNs = nowNs + (this.#random.chance(REPEAT_RATIO) ? 0 : this.#cooldownNs());
    const peer = to !== undefined && to !== node && nodes.includes(to) ? to : null;
    this.latest = { event: slot.event, timeNs: nowNs, node, peer };
    this.onFire();
  }

  #cooldownNs(): number {
    const pauseMs = this.#pace.pauseRatio * this.#options.intervalMs;
    return this.#random.exponential(pauseMs * 1e6 * this.#enabledCount);
  }

  #slot(category: Category, name: string): Slot {
    // A branch starts with other events enabled, all of them armed.
    while (this.#forks.length > 0 && this.#forks[0]!.atNs <= this.#world.nowNs) {
      this.#seed = this.#forks.shift()!.seed;
      this.#slots = emptySlots();
      this.#enabledCount = 0;
    }
    const slots = this.#slots[category];
    return slots.get(name) ?? this.#newSlot(slots, category, name);
  }

  #newSlot(slots: Map<string, Slot>, category: Category, name: string): Slot {
    const event = name === '' ? category : `${category}:${name}`;
    const isEnabled = slots.size < NAMES_MAX && this.#isEnabled(event);
    const slot = { event, armedAtNs: isEnabled ? 0 : Infinity };
    if (isEnabled) this.#enabledCount++;
    if (slots.size < NAMES_MAX) slots.set(name, slot);
    return slot;
  }

  #isEnabled(event: string): boolean {
    const { patterns } = this.#options;
    if (patterns.some((pattern) => matchesTrigger(pattern, event))) return true;
    if (!patterns.includes(ANY_TRIGGER)) return false;
    const ratio = new KeyedRandom(this.#seed, 'enabled triggers').at(0).pick(this.#pace.enabledRatios);
    return (hash3(seedBits(this.#seed), hashString(event), 0) >>> 0) / 0x1_0000_0000 < ratio;
  }
}

function emptySlots(): Record<Category, Map<string, Slot>> {
  return {
    start: new Map(),
    role: new Map(),
    log: new Map(),
    file: new Map(),
    send: new Map(),
    'unsynced-send': new Map(),
  };
}

/** The `kind` or `type` of a message; for a wrapper or a batch, that of its (first) content. */
function nameOf(message: unknown): string {
  const fields = message as {
    kind?: unknown;
    type?: unknown;
    message?: unknown;
    body?: unknown;
    items?: unknown;
  } | null;
  if (typeof fields !== 'object' || fields === null) return '';
  const content = Array.isArray(fields.items) ? fields.items[0] : (fields.message ?? fields.body);
  const name = (typeof content === 'object' && nameOf(content)) || (fields.kind ?? fields.type);
  return typeof name === 'string' ? name : '';
}
