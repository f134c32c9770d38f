/**
 * The simulated duration of a large backup. The operator's own code moves every byte from a member's snapshot
 * over the network into a vault, and reads it back. Only the state is synthetic, because a real store of that
 * size would not fit. Needs twice the backup's size in the temporary directory.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { assert, type Env, type NodeProgram, scopedEnv } from '../../src/index.ts';
import { copying, read, verifier } from '../../targets/operator/controller/backups.ts';
import type { Backup } from '../../targets/operator/databases.ts';
import { DiskVault } from '../../targets/operator/vault/vault.ts';
import raft, { CONFIG, type RaftMessage, RaftServer, type StateMachine } from '../../targets/raft/index.ts';
import { TestCluster } from '../../targets/shared/testing/test-cluster.ts';
import type { Bench, Row } from './main.ts';
import { peakMb } from './shared/process-memory.ts';
import { timedDisk } from './shared/timed-disk.ts';

const BYTES = 1e9 * Number(process.env.FAULTLINE_GB ?? 10);
const DISK = { bytesPerS: 200e6, syncMs: 5 };
const NETWORK = { bytesPerSecond: 125e6 };
const PART = new Uint8Array(60_000).fill(7);
const BACKUP = { metadata: { uid: '0'.repeat(36), resourceVersion: '1' } } as Backup;

/** It takes one snapshot immediately, and never another. */
function largeState(): StateMachine {
  const state = {
    sizeBytes: 0,
    apply: () => PART.subarray(0, 0),
    query: () => PART.subarray(0, 0),
    capture() {
      let parts = Math.ceil(BYTES / PART.length);
      state.sizeBytes = BYTES;
      return { since: 0, next: () => (parts-- > 0 ? PART : null), close() {} };
    },
    clear() {},
    restore() {},
  };
  return state;
}

function operatorOn(env: Env<RaftMessage>, mayBegin: () => boolean, rows: Row[]): NodeProgram<RaftMessage> {
  const vault = new DiskVault(env.disk);
  let take: NodeProgram<RaftMessage>['onMessage'] = () => {};
  const begin = (startMs: number) => {
    const minutes = () => (env.monotonic() - startMs) / 60_000;
    take = copying(BACKUP, vault)(env, 'n1', (stored) => {
      assert(typeof stored === 'object', `the backup has failed: ${stored}`);
      const durableMinutes = minutes();
      read({ ...stored, vault }, verifier(), ({ value, corruption }) => {
        assert(value === true, `the backup is not whole: ${corruption}`);
        const memoryMb = peakMb();
        rows.push({
          what: 'a backup',
          figures: { gb: stored.bytes / 1e9, durableMinutes, verifiedMinutes: minutes(), memoryMb },
        });
      });
    });
  };
  const wait = (): unknown => (mayBegin() ? begin(env.monotonic()) : env.after(1000, wait));
  return { onStart: () => env.after(1000, wait), onMessage: (from, message) => take(from, message) };
}

const bench: Bench = {
  about:
    'Simulated: disks of 200 MB/s with 5 ms for a sync, a network of 1 Gbit/s; FAULTLINE_GB sets the size.',
  async measure() {
    const directory = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
    const rows: Row[] = [];
    const program = (outer: Env<RaftMessage>): NodeProgram<RaftMessage> => {
      const disk = timedDisk(outer, path.join(directory, outer.id), DISK);
      const env = {
        ...scopedEnv(outer, { files: '', wrap: (same: RaftMessage) => same }),
        nodes: ['n1'],
        disk,
      };
      if (env.id === 'n1')
        return new RaftServer(env, { state: largeState(), config: { ...CONFIG, snapshotEntries: 1 } });
      return operatorOn(env, () => stage.logs.some((line) => line.includes('snapshot-taken')), rows);
    };
    const stage: TestCluster = new TestCluster({ ...raft, program }, { nodes: 2, workload: 'register' });
    try {
      stage.cluster.faults.net.shape!([{ from: 'n1', to: 'n2' }], NETWORK);
      await stage.cluster.time.runUntil(() => rows.length + stage.cluster.exits.length > 0);
      assert(rows.length > 0, `a node has ended: ${stage.cluster.exits[0]?.reason}`);
      return rows;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};

export default bench;
