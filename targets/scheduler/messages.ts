/** The messages between clients, coordinators and workers. */
import { type Codec, wire } from '../../src/index.ts';
import raft, { type RaftMessage } from '../raft/system.ts';
import { type Report, report } from './rules/commands.ts';

const { float, list, record, text, uint, union } = wire;

/** A job assigned to a worker. */
export interface Assignment {
  readonly token: number;
  readonly job: string;
  readonly task: string;
  readonly input: string;
  /** Number of failed attempts so far. */
  readonly failures: number;
}

const assignment: Codec<Assignment> = record<Assignment>({
  token: uint,
  job: text,
  task: text,
  input: text,
  failures: uint,
});

/** Heartbeat. A worker sends several a second to renew its lease. */
export interface Heartbeat {
  readonly nonce: number;
  /** 0 until the worker learns its registration. */
  readonly registration: number;
  /** Send time on the worker's monotonic clock. */
  readonly sentMs: number;
  /** Send time on the worker's wall clock. */
  readonly nowMs: number;
  readonly running: readonly number[];
  /** Reports of finished jobs that the coordinator has not acknowledged yet. */
  readonly reports: readonly Report[];
}

export interface Instructions {
  readonly nonce: number;
  readonly registration: number;
  /**
   * Log index of the last applied command. A worker ignores instructions older than the latest it has seen.
   */
  readonly index: number;
  /** `sentMs` of the heartbeat that this replies to, or `UNSOLICITED` if unsolicited. */
  readonly heartbeatMs: number;
  readonly start: readonly Assignment[];
  /** Tokens of revoked leases, whose jobs must stop. */
  readonly stop: readonly number[];
  /** Tokens of released leases, which the worker can forget. */
  readonly gone: readonly number[];
}

export const UNSOLICITED = -1;

export type Message =
  | ({ readonly kind: 'heartbeat' } & Heartbeat)
  /** The same reports as in a heartbeat, sent as soon as the jobs finish. */
  | { readonly kind: 'reports'; readonly reports: readonly Report[] }
  | ({ readonly kind: 'instructions' } & Instructions)
  /** Client requests and Raft traffic. */
  | { readonly kind: 'raft'; readonly message: RaftMessage };

export const protocol: Codec<Message> = union<Message>({
  heartbeat: record({
    nonce: uint,
    registration: uint,
    sentMs: float,
    nowMs: float,
    running: list(uint),
    reports: list(report),
  }),
  reports: record({ reports: list(report) }),
  instructions: record({
    nonce: uint,
    registration: uint,
    index: uint,
    heartbeatMs: float,
    start: list(assignment),
    stop: list(uint),
    gone: list(uint),
  }),
  raft: record({ message: raft.protocol as Codec<RaftMessage> }),
});
