/** The topics of a job and the encoding of their records. */
import { Reader, readValue, textOfUtf8, utf8Of, Writer, writeValue } from '../../../src/index.ts';
import type { BrokerClient, LogRecord, NewTopic, TopicState } from '../../log/system.ts';
import type { StreamEvent } from '../api/job.ts';
import type { SourceOffset } from '../messages.ts';
import type { StoredKey } from './keyed-state.ts';

/** Partition numbers. */
export interface JobPartitions {
  readonly sources: ReadonlyMap<string, readonly number[]>;
  /** Indexed by key group. */
  readonly state: readonly number[];
  readonly output: readonly number[];
  readonly checkpoints: number;
}

/** A stage's watermark is stored with its state, under a reserved key. */
export const WATERMARK = '\u0000watermark';

/** The disk backend records how many keys a key group has. No job has this stage, so others skip it. */
export const KEY_COUNT = '-1/keys';
/** Replaces the count when the memory backend takes over, because that does not maintain it. */
export const UNKNOWN_COUNT = -1;

export function stateTopic(job: string): string {
  return `${job}-state`;
}

export function outputTopic(job: string): string {
  return `${job}-output`;
}

export function checkpointTopic(job: string): string {
  return `${job}-checkpoints`;
}

/** The topic that maps each savepoint's name to its checkpoint. */
export function savepointsTopic(job: string): string {
  return `${job}-savepoints`;
}

export function savepointTopic(job: string, name: string): string {
  return `${job}-savepoint-${name}`;
}

/** Opens a state topic, the job's own or a savepoint's, and returns its partitions by key group. */
export function openState(
  link: BrokerClient,
  topic: string,
  create: NewTopic,
  done: (partitions: readonly number[]) => void,
): void {
  link.open([topic], { ...create, cleanup: 'compact' }, ([state]) => done(numbersOf(state!)));
}

export function numbersOf({ partitions }: TopicState): number[] {
  return partitions.map(({ partition }) => partition);
}

/** The metadata of a checkpoint, committed with its state and output. */
export interface CheckpointRecord {
  readonly checkpoint: number;
  readonly sources: readonly SourceOffset[];
  /** The job version to resume with. */
  readonly version: number;
}

/** Checkpoint and savepoint metadata is JSON, so that people can read it. */
export function jsonRecord(key: string, value: object): LogRecord {
  return { key: utf8Of(key), value: utf8Of(JSON.stringify(value)) };
}

export function jsonOf({ value }: Pick<LogRecord, 'value'>): unknown {
  return value === null ? null : JSON.parse(textOfUtf8(value));
}

/** Events and state use `writeValue`, because JSON would dominate a job's CPU time. */
export function recordOf(key: string, value: unknown): LogRecord {
  const to = new Writer(64);
  writeValue(value, to);
  return { key: utf8Of(key), value: to.bytesCopy() };
}

/** For many records, pass a reusable reader, which caches object keys. */
export function contentOf({ value }: Pick<LogRecord, 'value'>, reader?: Reader): unknown {
  return value === null ? null : readValue(reader?.reset(value) ?? new Reader(value));
}

export function textOf(bytes: Uint8Array | null): string {
  return bytes === null ? '' : textOfUtf8(bytes);
}

const SURROGATE = /[\ud800-\udfff]/;

/** UTF-8 turns a lone surrogate into U+FFFD, so such a key would not find its stored state. */
export function withStorableKey(event: StreamEvent): StreamEvent {
  return SURROGATE.test(event.key) ? { ...event, key: textOfUtf8(utf8Of(event.key)) } : event;
}

/** Encodes one key's state as a tuple, without field names. */
export function stateValue(stored: StoredKey | null): unknown {
  if (stored === null) return null;
  const { version, timers, state } = stored;
  return state === undefined ? [version, timers] : [version, timers, state];
}

export function readStateValue(value: unknown): StoredKey {
  const [version, timers, state] = value as [number, number[], unknown];
  return { version, timers, state };
}

export function readStateKey(text: string): readonly [stage: number, key: string] {
  const slash = text.indexOf('/');
  return [Number(text.slice(0, slash)), text.slice(slash + 1)];
}

/** An output event, with the checkpoint that committed it. */
export interface OutputEvent extends StreamEvent {
  readonly checkpoint: number;
}

export function outputValue({ timeMs, value }: StreamEvent, checkpoint: number): unknown {
  return [value, timeMs, checkpoint];
}

export function readOutput(record: LogRecord): OutputEvent {
  const [value, timeMs, checkpoint] = contentOf(record) as [unknown, number, number];
  return { key: textOf(record.key), value, timeMs, checkpoint };
}
