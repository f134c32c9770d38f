/** A recorded run as requests, calls and crashes. Unlike the displayed steps, it omits and folds nothing. */
import type { FaultRecord } from '../../../core/faults/faults.ts';
import { type History, NONE } from '../../../core/history/history.ts';
import type { ProgramAction } from '../../../core/program-action.ts';
import { fileDescriber } from '../../steps/database-files.ts';
import { type FileWrite, fileSteps } from '../../steps/file-steps.ts';
import { type Message, messagesOf } from '../../steps/messages.ts';
import { nativeNodesOf, withoutNativeReads } from '../../steps/native.ts';
import { type Call, fileCalls, NEVER, networkCalls } from './calls.ts';
import { type Connection, connectionsById } from './connections.ts';
import type { CrashKind } from './diagnosis.ts';
import type { WireEvidence } from './wire-evidence.ts';

export interface RecordedRun {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly nodes: readonly string[];
  readonly actions: readonly ProgramAction[];
  /** Set for a real run. */
  readonly wire?: WireEvidence | undefined;
}

/** A client's operation that has reached a node. */
export interface Request {
  /** The history index of the invocation. */
  readonly index: number;
  readonly f: string;
  readonly key: unknown;
  readonly value: unknown;
  readonly result: unknown;
  /** What the key stands for, if the workload has a notation. */
  readonly subject: string | undefined;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly isRead: boolean;
  readonly node: string;
  readonly received: number;
  readonly responded: number;
  /** The calls that it caused, on any node. */
  readonly calls: readonly Call[];
}

export interface Crash {
  readonly node: string;
  readonly at: number;
  readonly how: CrashKind;
}

export type FileAction = Extract<ProgramAction, { kind: 'file' }> & { readonly at: number };

export class Recording {
  readonly actions: readonly ProgramAction[];
  readonly faults: readonly FaultRecord[];
  readonly nodes: readonly string[];
  readonly wire: WireEvidence | undefined;
  readonly native: ReadonlySet<string>;
  /** In the order in which they were sent. */
  readonly calls: readonly Call[];
  readonly requests: readonly Request[];
  readonly crashes: readonly Crash[];
  /** Includes the writes of native programs, which are not among the calls. */
  readonly fileWrites: readonly FileWrite[];
  readonly history: History;
  readonly connections: ReadonlyMap<number | undefined, Connection>;
  readonly #fileActions: readonly FileAction[];
  readonly #starts: readonly { readonly node: string; readonly at: number }[];
  readonly #describeFile: ReturnType<typeof fileDescriber>;
  readonly #requestsByIndex: ReadonlyMap<number | undefined, Request>;

  constructor({ history, faults, nodes, actions, wire }: RecordedRun) {
    this.nodes = nodes;
    this.wire = wire;
    this.actions = withoutNativeReads(actions);
    this.faults = faults;
    this.history = history;
    this.native = nativeNodesOf(actions);
    const messages = wire?.messages ?? messagesOf(this.actions);
    const isInternal = ({ from, to }: Message) => nodes.includes(from) && nodes.includes(to);
    const calls = [...networkCalls(messages.filter(isInternal)), ...fileCalls(this.actions, this.native)];
    this.calls = withObservedReads(
      calls.sort((a, b) => a.sent - b.sent),
      history,
    );
    this.connections = connectionsById(this.actions, this.calls, nodes);
    const caused = byOperation(this.calls);
    this.requests = [...byOperation(messages.filter((each) => !isInternal(each)))].flatMap(([index, own]) => {
      const exchange = exchangeOf(own, nodes);
      return exchange
        ? [{ ...operationAt(history, index), ...exchange, calls: caused.get(index) ?? [] }]
        : [];
    });
    this.#requestsByIndex = new Map(this.requests.map((request) => [request.index, request]));
    this.crashes = this.actions.flatMap(crashesOf);
    this.fileWrites = fileSteps(this.actions, this.native).writes;
    this.#fileActions = this.actions.flatMap((each, at) => (each.kind === 'file' ? { ...each, at } : []));
    this.#starts = this.actions.flatMap((each, at) =>
      each.kind === 'lifecycle' && each.what.kind === 'started' ? { node: each.node, at } : [],
    );
    this.#describeFile = fileDescriber(actions);
  }

  msAt(moment: number): number {
    return (this.actions[moment]?.timeNs ?? NEVER) / 1e6;
  }

  requestOf({ operation }: Pick<Call, 'operation'>): Request | undefined {
    return this.#requestsByIndex.get(operation);
  }

  /** Whether the call is background work, or comes from another node than the one that serves its client. */
  isOfWorker(call: Call): boolean {
    return this.requestOf(call)?.node !== call.node;
  }

  /** The nodes with which this one has exchanged messages that no decoder understands. */
  opaquePeersOf(node: string): Set<string> {
    const own = this.calls.filter((call) => call.isOpaque && (call.node === node || call.peer === node));
    return new Set(own.map((call) => (call.node === node ? call.peer : call.node)));
  }

  /** The node's first crash between two moments. */
  crashOf(node: string, from: number, until: number): Crash | undefined {
    return this.crashes.find((crash) => crash.node === node && crash.at > from && crash.at < until);
  }

  /** The node's last start before this moment, or -1. */
  lastStart(node: string, before: number): number {
    return this.#starts.findLast((each) => each.node === node && each.at < before)?.at ?? -1;
  }

  nextStart({ node, at }: Crash): number {
    return this.#starts.find((each) => each.node === node && each.at > at)?.at ?? NEVER;
  }

  /** When the node's process at this moment began, or -1. */
  lifeStart(node: string, before: number): number {
    const crash = this.crashes.findLast((each) => each.node === node && each.at < before);
    return Math.max(this.lastStart(node, before), crash?.at ?? -1);
  }

  /** The calls that a node sent between two moments. */
  callsOf(node: string, from: number, until: number): Call[] {
    return this.calls.filter((call) => call.node === node && call.sent > from && call.sent < until);
  }

  fileActions(node: string, from: number, until: number): FileAction[] {
    return this.#fileActions.filter((each) => each.node === node && each.at > from && each.at < until);
  }

  fileActionAt(at: number): FileAction {
    return { ...this.actions[at], at } as FileAction;
  }

  fileName(node: string, path: string): string {
    return this.#describeFile(node, path) ?? path;
  }
}

/**
 * Many APIs use POST for every call. A POST counts as a read if it is the first call of some read, and no
 * node has written a file or made a call of its own that writes while it handled one.
 */
function withObservedReads(calls: readonly Call[], history: History): Call[] {
  const operations = [...byOperation(calls)];
  const shapes = new Set(
    operations.flatMap(([index, [first]]) =>
      history.accessAt(index) === 'read' && first!.command === 'POST' ? first!.shape : [],
    ),
  );
  for (const [, own] of operations)
    for (const { shape, peer, received, answered } of own.filter((call) => shapes.has(call.shape))) {
      const handling = own.filter(({ node, sent }) => node === peer && sent > received && sent < answered);
      if (answered !== NEVER && handling.some(({ kind }) => kind === 'write')) shapes.delete(shape);
    }
  return calls.map((call) => (shapes.has(call.shape) ? { ...call, kind: 'read', change: undefined } : call));
}

function byOperation<T extends Pick<Call, 'operation'>>(items: readonly T[]): Map<number, T[]> {
  const groups = new Map<number, T[]>();
  for (const item of items) {
    if (item.operation === undefined) continue;
    if (!groups.has(item.operation)) groups.set(item.operation, []);
    groups.get(item.operation)!.push(item);
  }
  return groups;
}

type Exchange = Pick<Request, 'node' | 'received' | 'responded'>;

function operationAt(history: History, index: number): Omit<Request, keyof Exchange | 'calls'> {
  const [f, key, value] = [history.fAt(index), history.keyAt(index), history.valueAt(index)];
  const outcome = history.pairOf(index) === NONE ? 'info' : history.outcomeOf(index);
  const subject = history.wordingAt(index)?.subject;
  const result = outcome === 'ok' ? history.valueAt(history.pairOf(index)) : undefined;
  return { index, f, key, value, result, subject, outcome, isRead: history.accessAt(index) === 'read' };
}

/** If a client has tried several nodes, the last one has served the operation. */
function exchangeOf(messages: readonly Message[], nodes: readonly string[]): Exchange | undefined {
  const delivered = messages.filter(({ to, received }) => nodes.includes(to) && received !== undefined);
  const last = delivered.at(-1);
  if (last === undefined) return undefined;
  const isReply = ({ from, role, order }: Message) =>
    from === last.to && role === 'data' && order > last.order;
  const response = last.response ?? messages.find(isReply);
  return {
    node: last.to,
    received: delivered.find(({ to }) => to === last.to)!.received!.order,
    responded: response?.order ?? NEVER,
  };
}

function crashesOf(action: ProgramAction, at: number): Crash[] {
  if (action.kind !== 'lifecycle') return [];
  const { node, what } = action;
  if (what.kind === 'exited') return [{ node, at, how: 'exit' }];
  if (what.kind !== 'killed') return [];
  if (what.ending?.how === 'power') return [{ node, at, how: 'power' }];
  return [{ node, at, how: what.ending?.how === 'stopped' ? 'stop' : 'kill' }];
}
