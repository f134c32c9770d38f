/**
 * Runs real seeds side by side, each on a cluster of its own. A real seed needs the CPU to start, and then
 * mostly waits: for its next operation, for the end of a fault, or for a recovery. So few seeds start at
 * a time, and only while the seeds in flight lack neither CPU nor memory.
 *
 *   seed 1   start | load | recovery
 *   seed 2           start | load | extended recovery . . . . . .
 *   seed 3                   start | load | recovery
 */

import { freemem } from 'node:os';
import path from 'node:path';
import { assert } from '../../core/errors.ts';
import type { EgressEvidence } from '../../core/verdict/egress.ts';
import { lackingCapabilities } from '../../run/lacking-capabilities.ts';
import type { Progress } from '../../run.ts';
import { linkLatest, removeRun } from '../../store/run-directory.ts';
import type { Context, Observer } from '../context.ts';
import { WAIT } from '../pool/batch.ts';
import type { SeedSpec } from './seed.ts';
import type { SeedJob, SeedLoop, SeedOutcome } from './seed-loop.ts';

/** A cluster measures its saturation once in this time. */
const POLL_MS = 1000;
/** A load that is fitted to the machine saturates it only now and then, so one look proves no room. */
const POLLS = { min: 3, max: 10 } as const;
/** The rest of the CPU is for the moments in which several clusters restart nodes at once. */
const BUSY_RATIO_MAX = 0.75;
/** About half of a start is the wait for health checks. */
const STARTS_MAX = 2;
/** The free memory must suffice for this many more seeds, because those in flight may still grow. */
const SPARE_SEEDS = 3;

interface Queued<Job> {
  readonly job: Job;
  readonly isAlone: boolean;
}

interface Flight<Job> extends Queued<Job> {
  /** Its share of the wall time so far, which is divided evenly among the seeds in flight. */
  sharedMs: number;
  /** The most seeds that have been in flight beside this one. */
  neighborCount: number;
  seed?: number;
  /** Undefined until the load begins. */
  progress?: Progress | undefined;
}

export interface OverlapLimit {
  readonly seedsMax: number;
  /** The user has not asked for the overlap, so a seed must first show that the project is self-contained. */
  readonly isTentative?: boolean;
  /** Such a seed waits for those in flight, and none starts beside it. Never rejects. */
  runsAlone?(spec: SeedSpec): Promise<boolean>;
}

export interface Overlap<Job> extends OverlapLimit {
  /** Never rejects. */
  run(job: Job, context: Context): Promise<SeedOutcome>;
  readonly freeBytes?: () => number;
}

export class OverlappingSeeds<Job extends SeedJob> {
  readonly #loop: SeedLoop<Job>;
  readonly #overlap: Overlap<Job>;
  readonly #context: Context;
  readonly #jobs: Iterator<Job | typeof WAIT>;
  readonly #freeBytes: () => number;
  readonly #flights = new Map<Flight<Job>, Promise<readonly [Flight<Job>, SeedOutcome]>>();
  /** The seeds that could not start beside others, or must not. */
  readonly #postponed: Queued<Job>[] = [];
  readonly #cancelled = new AbortController();
  readonly #startNotes = new Set<string>();
  #seedsMax: number;
  /** The free memory when no seed was in flight. */
  #idleFreeBytes = 0;
  /** The most memory that the seeds in flight have used on average. */
  #seedBytes = 0;
  /** The machine's use of CPU at the latest looks, since a seed last started or lacked CPU. */
  #busyRatios: number[] = [];
  #sharedUntilMs = 0;
  #mustProbe: boolean;
  #isStopped = false;
  #latestDir: string | undefined;

  constructor(loop: SeedLoop<Job>, overlap: Overlap<Job>, context: Context) {
    this.#loop = loop;
    this.#overlap = overlap;
    this.#context = context;
    this.#jobs = loop.jobs[Symbol.iterator]();
    this.#freeBytes = overlap.freeBytes ?? freemem;
    this.#seedsMax = overlap.seedsMax;
    this.#mustProbe = overlap.isTentative === true;
  }

  /** Delivers the outcomes as the seeds finish. No cluster outlives the call. */
  async run(): Promise<void> {
    this.#loop.tracker?.watch?.(() => this.#loaded);
    try {
      for (await this.#startNext(); this.#flights.size > 0; await this.#startNext()) {
        const finished = await this.#nextFinished();
        this.#measureMemory();
        this.#shareTime();
        if (finished === undefined) this.#measureCpu();
        else this.#finish(...finished);
      }
    } finally {
      this.#cancelled.abort();
      await Promise.all(this.#flights.values());
    }
    // Each run has moved the link at its start, but `explain` must find the failure that ended the soak.
    if (this.#latestDir !== undefined) linkLatest(path.dirname(this.#latestDir), this.#latestDir);
  }

  /** Undefined if no seed finishes before the next look at the machine is due. */
  #nextFinished(): Promise<readonly [Flight<Job>, SeedOutcome] | undefined> {
    let timer: NodeJS.Timeout;
    const poll = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), POLL_MS);
    });
    return Promise.race([...this.#flights.values(), poll]).finally(() => clearTimeout(timer));
  }

  #measureMemory(): void {
    const usedBytes = this.#idleFreeBytes - this.#freeBytes();
    this.#seedBytes = Math.max(this.#seedBytes, usedBytes / this.#flights.size);
  }

  #measureCpu(): void {
    const loaded = this.#loaded;
    if (loaded.length === 0) return;
    const busyRatio = Math.max(...loaded.map((progress) => progress.busyRatio?.() ?? 0));
    const isSaturated = loaded.some((progress) => progress.isSaturated?.());
    this.#busyRatios = isSaturated ? [] : [...this.#busyRatios, busyRatio].slice(-POLLS.max);
  }

  #shareTime(): void {
    const nowMs = this.#context.clock.nowMs();
    for (const flight of this.#flights.keys())
      flight.sharedMs += (nowMs - this.#sharedUntilMs) / this.#flights.size;
    this.#sharedUntilMs = nowMs;
  }

  get #loaded(): Progress[] {
    return [...this.#flights.keys()].flatMap(({ progress }) => progress ?? []);
  }

  #hasRoom(): boolean {
    const flights = [...this.#flights.keys()];
    if (flights.length === 0) return true;
    if (this.#mustProbe || flights.length >= this.#seedsMax) return false;
    if (flights.some(({ isAlone }) => isAlone) || this.#loop.timer?.hasRoomBeside === false) return false;
    const loadedCount = this.#loaded.length;
    // Only a seed under load measures the machine. The first one has also built what the others share.
    if (loadedCount === 0 || flights.length - loadedCount >= STARTS_MAX) return false;
    return this.#hasCpu(flights) && this.#freeBytes() > SPARE_SEEDS * this.#seedBytes;
  }

  #hasCpu(flights: readonly Flight<Job>[]): boolean {
    const ratios = this.#busyRatios;
    // The load of a seed falls after its faults, so a successor needs little more CPU than that seed has had.
    if (ratios.length > 0 && flights.every(({ progress }) => progress?.isPastFaults?.())) return true;
    if (ratios.length < POLLS.min) return false;
    const ratioPerSeed = ratios.reduce((sum, each) => sum + each) / ratios.length / flights.length;
    return ratioPerSeed * (flights.length + 1) <= BUSY_RATIO_MAX;
  }

  /** Undefined if no seed can start beside those in flight. */
  async #nextJob(): Promise<Queued<Job> | undefined> {
    if (this.#postponed.length === 0) {
      const job: Job | typeof WAIT | undefined = this.#jobs.next().value;
      assert(job !== WAIT || this.#flights.size > 0, 'no outcome is outstanding');
      if (job === undefined || job === WAIT) return undefined;
      this.#postponed.push({ job, isAlone: (await this.#overlap.runsAlone?.(job.spec)) === true });
    }
    return this.#postponed[0]!.isAlone && this.#flights.size > 0 ? undefined : this.#postponed.shift();
  }

  async #startNext(): Promise<void> {
    if (this.#isStopped || this.#context.signal.aborted || this.#loop.deadline?.aborted) return;
    const { timer } = this.#loop;
    const isLate = timer?.hasRoom === false;
    // A job that is taken and not started is lost, so a late one is sought only before the soak would end.
    if (!this.#hasRoom() || (isLate && (this.#flights.size > 0 || !timer.hasRoomForFaults))) return;
    const next = await this.#nextJob();
    if (next === undefined || (isLate && !next.job.mayStartLate)) return;
    const { job } = next;
    const neighborCount = this.#flights.size;
    this.#shareTime();
    this.#busyRatios = [];
    if (neighborCount === 0) this.#idleFreeBytes = this.#freeBytes();
    for (const other of this.#flights.keys())
      other.neighborCount = Math.max(other.neighborCount, neighborCount);
    const flight: Flight<Job> = { ...next, neighborCount, sharedMs: 0 };
    const signal = AbortSignal.any([this.#context.signal, this.#cancelled.signal]);
    const running = this.#overlap.run(job, { ...this.#context, signal, observer: this.#observer(flight) });
    this.#flights.set(
      flight,
      running.then((outcome) => [flight, outcome]),
    );
  }

  /** The seeds share one progress line. All starts have the same notes, and a later note names its seed. */
  #observer(flight: Flight<Job>): Observer {
    const { observer } = this.#context;
    const { tracker } = this.#loop;
    return {
      ...observer,
      note: (message) => {
        if (flight.progress !== undefined) return observer.note(`${message} (seed ${flight.seed})`);
        if (!this.#startNotes.has(message)) observer.note(message);
        this.#startNotes.add(message);
      },
      trackRun({ seed }) {
        flight.seed = seed;
        flight.progress = undefined;
        return {
          begin(progress) {
            flight.progress = progress;
            tracker?.phase(null);
          },
          phase(activity) {
            if (flight.progress === undefined) tracker?.phase(`seed ${seed}: ${activity}`);
          },
          end() {},
        };
      },
    };
  }

  #finish(flight: Flight<Job>, outcome: SeedOutcome): void {
    this.#flights.delete(flight);
    const success = 'error' in outcome ? undefined : { ...outcome, sharedMs: flight.sharedMs };
    if (this.#cancelled.signal.aborted) {
      // A real failure may not happen again, and it may be another bug than the one that has ended the soak.
      if (success?.result.valid === false) this.#loop.onOutcome(success, flight.job);
      else if (success?.run !== undefined) removeRun(success.run.dir);
      return;
    }
    if (!this.#context.signal.aborted && mayBeCrowdedOut(flight, outcome)) {
      this.#postpone(flight);
      return;
    }
    if (this.#overlap.isTentative && flight.progress !== undefined && success?.run !== undefined)
      this.#checkEgress(success.run.result.evidence?.egress);
    this.#latestDir = success?.run?.dir ?? this.#latestDir;
    this.#loop.tracker?.add(success?.result ?? null);
    if (!this.#loop.onOutcome(success ?? outcome, flight.job)) return;
    this.#isStopped = true;
    // After an error, the seeds in flight may still find a failure.
    if (success !== undefined) this.#cancelled.abort();
  }

  /** Seeds that shared a hosted database would see each other's writes, and report them as anomalies. */
  #checkEgress(egress: EgressEvidence | undefined): void {
    this.#mustProbe = false;
    if (egress === undefined || this.#seedsMax === 1) return;
    if (egress.gaps.length === 0 && egress.destinations.every(({ outcome }) => outcome === 'blocked')) return;
    this.#seedsMax = 1;
    this.#context.observer.note(
      'faultline: the seeds run one at a time, because they may share a service outside the project; ' +
        '--jobs N overlaps them anyway',
    );
  }

  #postpone({ job, seed, neighborCount }: Flight<Job>): void {
    this.#seedsMax = Math.min(this.#seedsMax, Math.ceil(neighborCount / 2));
    this.#postponed.unshift({ job, isAlone: false });
    this.#context.observer.note(
      `faultline: seed ${seed} did not start beside other seeds, so it starts again, and the soak ` +
        `continues with ${this.#seedsMax} at a time`,
    );
  }
}

/** Other seeds may have used up what a start needs, such as the subnets of a container engine. */
function mayBeCrowdedOut({ seed, progress, neighborCount }: Flight<unknown>, outcome: SeedOutcome): boolean {
  if (seed === undefined || progress !== undefined || neighborCount === 0) return false;
  return 'error' in outcome
    ? lackingCapabilities(outcome.error).length === 0
    : outcome.result.valid !== false;
}
