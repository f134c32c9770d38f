/**
 * Serializes the tables in parts while they keep changing. Records are immutable, so a list of the current
 * ones is a consistent copy. Workers are written before tenants and tenants before jobs, because restoring
 * each depends on the earlier ones.
 */
import { type Capture, type Codec, Reader, Writer, wire } from '../../../src/index.ts';
import {
  entry,
  type Job,
  job,
  type Lease,
  type LedgerEntry,
  lease,
  type Schedule,
  schedule,
  type Tenant,
  tenant,
  type WorkerRecord,
  worker,
} from './records.ts';

const PART_BYTES = 65_536;

/** The state that a snapshot covers. */
export interface SnapshotState {
  sequence: number;
  readonly workers: ReadonlyMap<number, WorkerRecord>;
  readonly tenants: ReadonlyMap<string, Tenant>;
  readonly jobs: ReadonlyMap<string, Job>;
  readonly ended: Map<string, Job>;
  readonly leases: Map<number, Lease>;
  readonly entries: Map<number, LedgerEntry>;
  readonly draining: Set<number>;
  readonly schedules: ReadonlyMap<string, Schedule>;
  putWorker(worker: WorkerRecord): void;
  putTenant(tenant: Tenant): void;
  putSchedule(schedule: Schedule): void;
  restoreJob(job: Job): void;
}

interface Section<T> {
  readonly codec: Codec<T>;
  values(from: SnapshotState): Iterable<T>;
  restore(to: SnapshotState, value: T): void;
}

function section<T>(parts: Section<T>): Section<unknown> {
  return parts as Section<unknown>;
}

const SECTIONS: readonly Section<unknown>[] = [
  section<WorkerRecord>({
    codec: worker,
    values: (from) => from.workers.values(),
    restore: (to, value) => to.putWorker(value),
  }),
  section<Tenant>({
    codec: tenant,
    values: (from) => from.tenants.values(),
    restore: (to, value) => to.putTenant(value),
  }),
  section<Job>({
    codec: job,
    values: (from) => from.jobs.values(),
    restore: (to, value) => to.restoreJob(value),
  }),
  section<Job>({
    codec: job,
    values: (from) => from.ended.values(),
    restore: (to, value) => void to.ended.set(value.id, value),
  }),
  section<Lease>({
    codec: lease,
    values: (from) => from.leases.values(),
    restore: (to, value) => void to.leases.set(value.token, value),
  }),
  section<LedgerEntry>({
    codec: entry,
    values: (from) => from.entries.values(),
    restore: (to, value) => void to.entries.set(value.number, value),
  }),
  section<Schedule>({
    codec: schedule,
    values: (from) => from.schedules.values(),
    restore: (to, value) => to.putSchedule(value),
  }),
  section<number>({
    codec: wire.uint,
    values: (from) => from.draining,
    restore: (to, value) => void to.draining.add(value),
  }),
];

/**
 * Each part holds its section number (which raft requires to be small), the sequence counter, and records.
 */
export function captureOf(tables: SnapshotState): Capture {
  const { sequence } = tables;
  const rest = SECTIONS.map(({ codec, values }) => ({ codec, values: [...values(tables)], at: 0 }));
  const writer = new Writer();
  return {
    since: 0,
    next() {
      const number = rest.findIndex(({ values, at }) => at < values.length);
      if (number < 0) return null;
      const section = rest[number]!;
      writer.clear().u8(number).varint(sequence);
      while (section.at < section.values.length && writer.length < PART_BYTES)
        section.codec.encode(section.values[section.at++], writer);
      return writer.bytesView();
    },
    close() {
      rest.length = 0;
    },
  };
}

export function restorePart(tables: SnapshotState, part: Uint8Array): void {
  const reader = new Reader(part);
  const { codec, restore } = SECTIONS[reader.u8()]!;
  tables.sequence = reader.varint();
  while (reader.remaining > 0) restore(tables, codec.decode(reader));
}
