/**
 * The cost of durable state on this disk: appends of 100-byte records to a journal, with a fixed number
 * awaiting fsync, and then recovery of a million records.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { RealDisk } from '../../src/env/real/real-disk.ts';
import {
  type Capture,
  Checkpoints,
  type DurableEnv,
  Journal,
  type JournalOwner,
  type Reader,
} from '../../src/index.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';

const RECORD = new Uint8Array(100).fill(7);
const ITEMS_A_PART = 500;
const SECONDS = 2;
const REPEATS = 3;
const SEGMENT_BYTES = 64 << 20;

class Client implements JournalOwner {
  readonly journal: Journal;
  readonly #window: number;
  isOver = false;
  syncs = 0;
  records = 0;

  constructor(env: DurableEnv, window: number) {
    this.#window = window;
    this.journal = new Journal(env, { name: 'log', segmentBytes: SEGMENT_BYTES, owner: this });
  }

  start(): Promise<void> {
    return new Promise((resolve) => this.journal.recover(resolve));
  }

  /** Records per second over the given duration. */
  async run(seconds: number): Promise<number> {
    const started = performance.now();
    this.onDurable();
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    this.isOver = true;
    return (this.journal.durable * 1000) / (performance.now() - started);
  }

  onDurable(): void {
    this.syncs++;
    if (this.isOver) return;
    for (let n = this.#window + this.journal.durable - this.journal.position; n > 0; n--)
      this.journal.record().raw(RECORD);
    this.journal.flush();
  }

  readRecord(from: Reader): void {
    this.records += from.remaining === RECORD.length ? 1 : 0;
  }

  onDiskError(operation: string, error: string): void {
    throw new Error(`${operation}: ${error}`);
  }
}

async function onDisk<T>(use: (env: () => DurableEnv) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  const disks: RealDisk[] = [];
  const env = (): DurableEnv => {
    const disk = new RealDisk(directory, (fn) => fn());
    disks.push(disk);
    return {
      id: 'n1',
      disk,
      monotonic: () => performance.now(),
      log: () => {},
      after: (ms, fn) => timer(setTimeout(fn, ms)),
    };
  };
  try {
    return await use(env);
  } finally {
    for (const disk of disks) await disk.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

function timer(timeout: NodeJS.Timeout) {
  return { cancel: () => clearTimeout(timeout) };
}

async function appends(window: number): Promise<Row> {
  const samples: { recordsPerS: number; syncsPerS: number; cpuUs: number }[] = [];
  for (let i = 0; i < REPEATS; i++)
    await onDisk(async (env) => {
      const client = new Client(env(), window);
      await client.start();
      const startedCpuMs = cpuMs();
      const recordsPerS = await client.run(SECONDS);
      const cpuUs = ((cpuMs() - startedCpuMs) * 1000) / client.journal.durable;
      samples.push({ recordsPerS, syncsPerS: client.syncs / SECONDS, cpuUs });
    });
  const figure = (of: (sample: (typeof samples)[number]) => number) => median(samples.map(of));
  return {
    what: `${window} waiting`,
    figures: {
      recordsPerS: figure((s) => s.recordsPerS),
      syncsPerS: figure((s) => s.syncsPerS),
      cpuUsPerRecord: figure((s) => s.cpuUs),
    },
  };
}

async function recovery(count: number): Promise<Row> {
  return onDisk(async (env) => {
    const writer = new Client(env(), 0);
    await writer.start();
    for (let i = 0; i < count; i++) {
      writer.journal.record().raw(RECORD);
      if (i % 1000 === 0) writer.journal.flush();
      if (i % 10_000 === 0) await new Promise(setImmediate);
    }
    while (writer.journal.durable < count) {
      writer.journal.flush();
      await new Promise(setImmediate);
    }
    const samples: { readonly ms: number; readonly cpu: number }[] = [];
    for (let i = 0; i < REPEATS; i++) {
      const reader = new Client(env(), 0);
      const [started, startedCpuMs] = [performance.now(), cpuMs()];
      await reader.start();
      samples.push({ ms: performance.now() - started, cpu: cpuMs() - startedCpuMs });
      if (reader.records !== count) throw new Error(`${reader.records} of ${count} records are there`);
    }
    const figures = { ms: median(samples.map(({ ms }) => ms)), cpuMs: median(samples.map(({ cpu }) => cpu)) };
    return { what: `start with ${count} records`, figures };
  });
}

/** A million items in parts, as a state machine would capture them. */
function capture(count: number): Capture {
  const part = new Uint8Array(ITEMS_A_PART * RECORD.length).fill(7);
  let left = count / ITEMS_A_PART;
  return { since: 0, next: () => (left-- > 0 ? part : null), close: () => {} };
}

/** The most CPU time in one event-loop turn until `isOver`. */
async function longestTurn(isOver: () => boolean): Promise<number> {
  let longestMs = 0;
  let last = cpuMs();
  while (!isOver()) {
    await new Promise(setImmediate);
    const now = cpuMs();
    longestMs = Math.max(longestMs, now - last);
    last = now;
  }
  return longestMs;
}

/** Appends with and without a checkpoint of the same length. */
async function checkpoint(count: number): Promise<Row[]> {
  return onDisk(async (env) => {
    const shared = env();
    const client = new Client(shared, 256);
    await client.start();
    const checkpoints = new Checkpoints(shared, { name: 'state', onDiskError: client.onDiskError });
    await new Promise((resolve) => checkpoints.load(() => {}, resolve));
    client.onDurable();
    const rows: Row[] = [];
    for (const isSaving of [true, false, true, false]) {
      const [started, before] = [performance.now(), client.journal.durable];
      const header = new Uint8Array(0);
      if (isSaving) checkpoints.save({ number: rows.length + 1, header, capture: capture(count) }, () => {});
      const longestTurnMs = await longestTurn(() =>
        isSaving ? !checkpoints.isSaving : performance.now() - started > 1000,
      );
      const ms = performance.now() - started;
      const recordsPerS = ((client.journal.durable - before) * 1000) / ms;
      const what = isSaving ? `checkpoint of ${count} items beside appends` : 'appends alone';
      rows.push({ what: `${what} (${rows.length >> 1})`, figures: { recordsPerS, ms, longestTurnMs } });
    }
    client.isOver = true;
    return rows;
  });
}

const durable: Bench = {
  about: `Records of ${RECORD.length} bytes, each durable before it counts; medians of ${REPEATS}.`,
  async measure() {
    const rows: Row[] = [];
    for (const window of [1, 32, 256, 1024, 8192]) rows.push(await appends(window));
    rows.push(await recovery(1_000_000), ...(await checkpoint(1_000_000)));
    return rows;
  },
};

export default durable;
