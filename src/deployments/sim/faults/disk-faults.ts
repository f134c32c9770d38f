/**
 * Faults of the simulated disks. A full or slow disk is proven by the calls that it affected, unless the
 * system's load needs no such calls: then nothing is left to test.
 * A power failure stops all of its nodes between the same two events.
 */
import type {
  Crashes,
  CrashPoint,
  DiskDamage,
  DiskErrors,
  DiskFaults,
  Effect,
  FillOptions,
  Repair,
} from '../../../core/cluster.ts';
import { type DamageOutcome, damageEffect } from '../../../core/faults/corruption/damaged-files.ts';
import type { NewOp } from '../../../core/history/history.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Random } from '../../../core/random.ts';
import type { CheckResult } from '../../../core/verdict/verdict.ts';
import { DiskCorruption } from '../../../sim/disk-corruption.ts';
import type { Storage } from '../../../sim/storage.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { unsyncedDataResult } from './unsynced-data.ts';

/** A system that has served clients for this long without a write, or a sync, needs none for its load. */
const UNUSED_NS = 5e9;

/** The process control that disk faults need. */
export interface NodeSwitch {
  isDown(node: NodeId): boolean;
  /** Kills the node now, or completes a pending kill. */
  end(node: NodeId): void;
  /** Stops the node now. Returns the number of unsynced bytes lost. */
  cutPower(node: NodeId): number;
}

export class SimDiskFaults implements Required<DiskFaults> {
  readonly #world: SimWorld;
  readonly #switch: NodeSwitch;
  readonly #random: Random;
  readonly #corruptions: ReadonlyMap<NodeId, DiskCorruption>;
  /** The run may corrupt files, so what they hold before the load is recorded. */
  watchesFiles = false;
  #loadStartNs: number | undefined;
  #lastSuccessNs = 0;

  constructor(world: SimWorld, nodes: NodeSwitch) {
    this.#world = world;
    this.#switch = nodes;
    this.#random = world.noise('disk damage');
    this.#corruptions = new Map(world.nodes.map((node) => [node, new DiskCorruption(this.#disk(node))]));
  }

  #disk(node: NodeId): Storage {
    return this.#world.machine(node).storage!;
  }

  /** What nodes write when they first start says nothing about their use of the disks under load. */
  onOperation({ type, process }: NewOp): void {
    if (this.#loadStartNs === undefined && this.watchesFiles)
      for (const corruption of this.#corruptions.values()) corruption.onLoadStart();
    this.#loadStartNs ??= this.#world.nowNs;
    if (type === 'ok' && process !== 'nemesis') this.#lastSuccessNs = this.#world.nowNs;
  }

  unsyncedData(): CheckResult | undefined {
    if (this.#loadStartNs === undefined) return undefined;
    const disks = this.#world.nodes.map((node) => this.#disk(node));
    return unsyncedDataResult(disks, this.#loadStartNs);
  }

  /** Neither an outage nor a stopped node shows that the load needs no disk. */
  #unneededDisks(last: 'writtenNs' | 'syncedNs'): Storage[] {
    const { nodes } = this.#world;
    const sinceNs = Math.max(this.#loadStartNs ?? 0, this.#lastSuccessNs - UNUSED_NS);
    if (nodes.some((node) => this.#disk(node)[last] > sinceNs)) return [];
    const running = nodes.filter((node) => this.#world.machine(node).process?.paused === false);
    return running.map((node) => this.#disk(node));
  }

  corrupt(nodes: readonly NodeId[], damage: DiskDamage, file?: string): Effect {
    const down = nodes.filter((node) => this.#switch.isDown(node));
    for (const node of down) this.#switch.end(node);
    const outcomes = down.map((node): DamageOutcome => {
      const outcome = this.#corruptions.get(node)!.damage({ damage, file }, this.#random);
      // Evidence is part of the trace hash, and the stored runs of `Env` programs have no reason.
      const isSilent = 'reason' in outcome && file === undefined && !this.#disk(node).isStrict;
      return [node, isSilent ? {} : outcome];
    });
    return damageEffect(outcomes);
  }

  repair(nodes: readonly NodeId[]): Repair {
    const files = nodes.map((node) => [node, this.#corruptions.get(node)!.repair()] as const);
    const repaired = files.filter(([, names]) => names.length > 0);
    return {
      count: 0,
      evidence: { repaired: Object.fromEntries(repaired) },
      nodes: repaired.map(([node]) => node),
    };
  }

  fill(nodes: readonly NodeId[], { copyOnWrite = false }: FillOptions = {}): Effect {
    for (const disk of nodes.map((node) => this.#disk(node))) {
      disk.isFull = true;
      disk.isCopyOnWrite = copyOnWrite;
    }
    return { count: 0, evidence: { full: nodes, ...(copyOnWrite && { copyOnWrite: nodes }) } };
  }

  free(nodes: readonly NodeId[]): Effect {
    const unneeded = this.#unneededDisks('writtenNs');
    let writesRefused = 0;
    let count = 0;
    for (const disk of nodes.map((node) => this.#disk(node))) {
      writesRefused += disk.refusedWrites;
      count += disk.refusedWrites + disk.fullReports + Number(unneeded.includes(disk) && disk.isFull);
      disk.refusedWrites = 0;
      disk.fullReports = 0;
      disk.isFull = false;
    }
    return { count, evidence: { writesRefused } };
  }

  slow(nodes: readonly NodeId[], stallMs: number): Effect {
    for (const node of nodes) this.#disk(node).stallMs = stallMs;
    return { count: 0, evidence: { slow: nodes } };
  }

  unslow(nodes: readonly NodeId[]): Effect {
    const unneeded = this.#unneededDisks('syncedNs');
    let syncsStalled = 0;
    let count = 0;
    for (const disk of nodes.map((node) => this.#disk(node))) {
      syncsStalled += disk.stalledSyncs;
      count += disk.stalledSyncs + Number(unneeded.includes(disk) && disk.stallMs > 0);
      disk.stalledSyncs = 0;
      disk.stallMs = 0;
    }
    return { count, evidence: { syncsStalled } };
  }

  fail(nodes: readonly NodeId[], errors: DiskErrors): Effect {
    for (const node of nodes) this.#disk(node).errors = errors;
    return { count: 0, evidence: {} };
  }

  unfail(nodes: readonly NodeId[]): Crashes {
    const failed = nodes.filter((node) => this.#disk(node).failedCalls > 0);
    const restarted = failed.filter((node) => !this.#switch.isDown(node));
    let callsFailed = 0;
    let cachedBytesLost = 0;
    for (const node of failed) {
      const disk = this.#disk(node);
      const { aftermath } = disk.errors!;
      callsFailed += disk.failedCalls;
      disk.failedCalls = 0;
      this.#switch.end(node);
      if (aftermath === 'keep' || !disk.hasUnwrittenBlocks) continue;
      cachedBytesLost += aftermath === 'reboot' ? this.#switch.cutPower(node) : disk.evict();
    }
    for (const node of nodes) this.#disk(node).errors = null;
    return { count: callsFailed, evidence: { callsFailed, cachedBytesLost, restarted }, nodes: restarted };
  }

  crashAt(nodes: readonly NodeId[], point: CrashPoint): Effect {
    for (const node of nodes) this.#disk(node).crashPoint = point;
    return { count: 0, evidence: {} };
  }

  crashRest(nodes: readonly NodeId[]): Crashes {
    const late = nodes.filter((node) => this.#disk(node).crashPoint !== null && !this.#switch.isDown(node));
    const met = nodes.filter((node) => this.#disk(node).crashedBefore !== null);
    const crashedBefore = Object.fromEntries(met.map((node) => [node, this.#disk(node).crashedBefore]));
    for (const node of late) {
      if (this.#disk(node).crashPoint!.crash === 'kill') this.#switch.end(node);
      else this.#switch.cutPower(node);
    }
    this.disarm(nodes);
    const evidence = { crashed: met, crashedBefore, crashedLate: late };
    return { count: met.length + late.length, evidence, nodes: [...met, ...late] };
  }

  /** Cancels pending crash points. */
  disarm(nodes: readonly NodeId[]): void {
    for (const disk of nodes.map((node) => this.#disk(node))) {
      disk.crashPoint = null;
      disk.crashedBefore = null;
    }
  }

  cutPower(nodes: readonly NodeId[]): Effect {
    const up = nodes.filter((node) => !this.#switch.isDown(node));
    const unsyncedBytesLost = nodes.reduce((sum, node) => sum + this.#switch.cutPower(node), 0);
    return { count: up.length, evidence: { cut: up, unsyncedBytesLost } };
  }
}
