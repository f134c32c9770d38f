/**
 * The latency of the disk itself: a 4 KB append and its fdatasync, in the directory that holds the nodes'
 * data. It runs in a thread of its own, so that no event loop is part of the measurement.
 */
import { once } from 'node:events';
import { closeSync, fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createHistogram } from 'node:perf_hooks';
import { parentPort, Worker, workerData } from 'node:worker_threads';

/** The probe must add little to the load. */
const PAUSE_MS = 20;
const BLOCK_BYTES = 4096;

type SyncLatency = Readonly<Record<'diskP50Ms' | 'diskP99Ms', number>>;

export class SyncProbe {
  readonly #stopFlag = new Int32Array(new SharedArrayBuffer(4));
  readonly #result = once(
    new Worker(new URL(import.meta.url), { workerData: { stopFlag: this.#stopFlag } }),
    'message',
  );

  async stop(): Promise<SyncLatency> {
    Atomics.store(this.#stopFlag, 0, 1);
    return (await this.#result)[0];
  }
}

function probe(stopFlag: Int32Array): SyncLatency {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  const file = openSync(path.join(directory, 'probe'), 'a');
  const block = new Uint8Array(BLOCK_BYTES).fill(1);
  const latenciesUs = createHistogram();
  try {
    while (Atomics.wait(stopFlag, 0, 0, PAUSE_MS) === 'timed-out') {
      const startMs = performance.now();
      writeSync(file, block);
      fdatasyncSync(file);
      latenciesUs.record(Math.ceil(1000 * (performance.now() - startMs)));
    }
  } finally {
    closeSync(file);
    rmSync(directory, { recursive: true });
  }
  return { diskP50Ms: latenciesUs.percentile(50) / 1000, diskP99Ms: latenciesUs.percentile(99) / 1000 };
}

if (workerData?.stopFlag !== undefined) parentPort!.postMessage(probe(workerData.stopFlag));
