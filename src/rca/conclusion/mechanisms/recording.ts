/** A recorded run as requests, calls and crashes. Unlike the displayed steps, it omits and folds nothing. */
import type { FaultRecord } from '../../../core/faults/faults.ts';
import { type History, NONE } from '../../../core/history/history.ts';
import type { CallStack, ProgramAction } from '../../../core/program-action.ts';
import { type FileWrite, fileSteps } from '../../steps/file-steps.ts';
import { type Message, messagesOf } from '../../steps/messages.ts';
import { nativeNodesOf, withoutNativeReads } from '../../steps/native.ts';
import { type Fields, fieldsOf } from '../facts.ts';
import { injectedValue } from '../injected-value.ts';
import { type Call, fileCalls, NEVER, networkCalls } from './calls.ts';

export interface RecordedRun {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly nodes: readonly string[];
  readonly actions: readonly ProgramAction[];
}

/** A client's operation that has reached a node. */
export interface Request {
  /** The history index of the invocation. */
  readonly index: number;
  readonly f: string;
  readonly key: unknown;
  readonly value: unknown;
  /** What the key stands for, if the workload has a notation. */
  readonly subject: string | undefined;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly isRead: boolean;
  readonly node: string;
  readonly received: number;
  readonly responded: number;
  /** The code that sent the response. */
  readonly stack: CallStack;
  /** The calls that it caused, on any node. */
  readonly calls: readonly Call[];
}

export interface Crash {
  readonly node: string;
  readonly at: number;
  readonly how: 'lost power' | 'was killed' | 'was stopped' | 'exited';
}

export class Recording {
  readonly actions: readonly ProgramAction[];
  readonly faults: readonly FaultRecord[];
  readonly native: ReadonlySet<string>;
  /** In the order in which they were sent. */
  readonly calls: readonly Call[];
  readonly requests: readonly Request[];
  readonly crashes: readonly Crash[];
  /** Includes the writes of native programs, which are not among the calls. */
  readonly fileWrites: readonly FileWrite[];
  readonly history: History;
  readonly #requestsByIndex: ReadonlyMap<number | undefined, Request>;

  constructor({ history, faults, nodes, actions }: RecordedRun) {
    this.actions = withoutNativeReads(actions);
    this.faults = faults;
    this.history = history;
    this.native = nativeNodesOf(actions);
    const messages = messagesOf(this.actions);
    const isInternal = ({ from, to }: Message) => nodes.includes(from) && nodes.includes(to);
    const calls = [...networkCalls(messages.filter(isInternal)), ...fileCalls(this.actions, this.native)];
    this.calls = calls.sort((a, b) => a.sent - b.sent);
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
  }

  msAt(moment: number): number {
    return (this.actions[moment]?.timeNs ?? NEVER) / 1e6;
  }

  requestOf({ operation }: Pick<Call, 'operation'>): Request | undefined {
    return this.#requestsByIndex.get(operation);
  }

  /** The node's first crash between two moments. */
  crashOf(node: string, from: number, until: number): Crash | undefined {
    return this.crashes.find((crash) => crash.node === node && crash.at > from && crash.at < until);
  }

  hasRestarted(node: string, from: number): boolean {
    return this.actions.some(
      (each, at) =>
        at > from && each.node === node && each.kind === 'lifecycle' && each.what.kind === 'started',
    );
  }

  /** The calls that a node sent between two moments. */
  callsOf(node: string, from: number, until: number): Call[] {
    return this.calls.filter((call) => call.node === node && call.sent > from && call.sent < until);
  }

  /** The sender and the recipient of each link, if the fault lists its links. */
  linksOf(fault: FaultRecord): string[][] | undefined {
    const { links } = injectedValue(this.history, fault);
    return Array.isArray(links) ? links.map((link) => [link].flat().map(String)) : undefined;
  }

  /** What a packet fault does to its links. */
  shapeOf(fault: FaultRecord): Fields {
    return fieldsOf(injectedValue(this.history, fault).shape);
  }

  /** False if the fault lists its links, and none of them connects these two nodes. */
  mayAffectLink(fault: FaultRecord, one: string, other: string): boolean {
    return this.linksOf(fault)?.some((link) => link.includes(one) && link.includes(other)) ?? true;
  }

  /** The effective faults on any of these nodes between two moments. */
  faultsOn(nodes: readonly string[], from: number, until: number): FaultRecord[] {
    return this.faults.filter(
      (fault) =>
        fault.effectCount > 0 &&
        fault.nodes.some((node) => nodes.includes(node)) &&
        fault.atMs <= this.msAt(until) &&
        (fault.untilMs ?? NEVER) >= this.msAt(from),
    );
  }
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

type Exchange = Pick<Request, 'node' | 'received' | 'responded' | 'stack'>;

function operationAt(history: History, index: number): Omit<Request, keyof Exchange | 'calls'> {
  const [f, key, value] = [history.fAt(index), history.keyAt(index), history.valueAt(index)];
  const outcome = history.pairOf(index) === NONE ? 'info' : history.outcomeOf(index);
  const subject = history.wordingAt(index)?.subject;
  return { index, f, key, value, subject, outcome, isRead: history.accessAt(index) === 'read' };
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
    stack: response?.stack ?? [],
  };
}

function crashesOf(action: ProgramAction, at: number): Crash[] {
  if (action.kind !== 'lifecycle') return [];
  const { node, what } = action;
  if (what.kind === 'exited') return [{ node, at, how: 'exited' }];
  if (what.kind !== 'killed') return [];
  if (what.ending?.how === 'power') return [{ node, at, how: 'lost power' }];
  return [{ node, at, how: what.ending?.how === 'stopped' ? 'was stopped' : 'was killed' }];
}
