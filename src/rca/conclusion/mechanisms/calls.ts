/** The calls that nodes made to other nodes and to their own files, and what became of each call. */
import type { CallStack, ProgramAction } from '../../../core/program-action.ts';
import type { Message } from '../../steps/messages.ts';
import { payloadText } from '../../steps/payload.ts';
import { type Statement, statementOf } from './statements.ts';

/** The mechanisms give a moment as the index of an action in the recording. This one is after all actions. */
export const NEVER = Number.POSITIVE_INFINITY;

export interface Call extends Statement {
  readonly node: string;
  /** The recipient; the node itself for a file. */
  readonly peer: string;
  readonly operation: number | undefined;
  readonly stack: CallStack;
  readonly sent: number;
  readonly received: number;
  /** When the peer sent its reply. */
  readonly answered: number;
  /** When the node received the reply. */
  readonly confirmed: number;
  readonly reply: string;
  /** Undefined for a file. */
  readonly connection?: number | undefined;
  /** How the node's end of the connection was closed. */
  readonly closing?: Message['closing'];
  /** The calls of one transaction share this object. */
  transaction?: Transaction;
}

interface Transaction {
  readonly begin: Call;
  /** The commit or the rollback. */
  end?: Call;
}

/** The call whose reply says whether a write took effect: the end of its transaction, or the write itself. */
export function decidingCall(call: Call): Call {
  return call.isRejected ? call : (call.transaction?.end ?? call);
}

/** False if the write certainly had no effect. */
export function mayHaveApplied(call: Call): boolean {
  if (call.kind !== 'write' || call.isVoid) return false;
  if (call.transaction !== undefined && call.transaction.end?.kind !== 'commit') return false;
  const { received, isRejected } = decidingCall(call);
  return received !== NEVER && !isRejected;
}

/** When the peer reported that the write had taken effect. */
export function appliedAt(call: Call): number {
  return mayHaveApplied(call) ? decidingCall(call).answered : NEVER;
}

export function isApplied(call: Call): boolean {
  return appliedAt(call) !== NEVER;
}

export function isSameData(one: Call, other: Call): boolean {
  const isSameRow = one.row === undefined || other.row === undefined || one.row === other.row;
  const keysOf = ({ keys, resource }: Call) => keys ?? [resource];
  return one.peer === other.peer && keysOf(one).some((key) => keysOf(other).includes(key)) && isSameRow;
}

/** The calls differ at most in their values. */
export function isSameStatement(one: Call, other: Call): boolean {
  const shapeOf = ({ text }: Call) => text.replace(/'[^']*'|-?[\da-f]*\d[-\da-f]*/g, '#');
  return one.peer === other.peer && one.kind === other.kind && shapeOf(one) === shapeOf(other);
}

export function networkCalls(messages: readonly Message[]): Call[] {
  const calls = messages.filter(({ role, isHandshake }) => role !== 'response' && !isHandshake).map(callOf);
  const open = new Map<string, Transaction>();
  for (const call of calls) {
    const connection = [call.node, call.peer, call.session, call.closing?.order].join(' ');
    if (call.text.startsWith('startup ')) open.delete(connection);
    if (call.kind === 'begin' && !open.has(connection)) open.set(connection, { begin: call });
    const transaction = open.get(connection);
    if (transaction === undefined) continue;
    call.transaction = transaction;
    if (call.kind !== 'commit' && call.kind !== 'rollback') continue;
    transaction.end = call;
    open.delete(connection);
  }
  return calls;
}

function callOf(message: Message): Call {
  const { from, to, operation, stack, order, received, response, closing, connection } = message;
  const reply = response === undefined ? '' : `${response.title} ${response.body}`.trim();
  return {
    ...statementOf(message, reply),
    node: from,
    peer: to,
    operation,
    stack,
    sent: order,
    received: received?.order ?? NEVER,
    answered: response?.order ?? NEVER,
    confirmed: response?.received?.order ?? NEVER,
    reply,
    connection,
    closing,
  };
}

/** A write to a temporary file counts as a write to the file that it then replaces. */
export function fileCalls(actions: readonly ProgramAction[], native: ReadonlySet<string>): Call[] {
  const calls: Call[] = [];
  const renames = new Map<string, string>();
  for (let order = actions.length - 1; order >= 0; order--) {
    const action = actions[order]!;
    if (action.kind !== 'file' || native.has(action.node)) continue;
    const { node, call, paths, error, operation, stack, offset } = action;
    if (call === 'rename') renames.set(`${node} ${paths[0]}`, paths[1]!);
    if (!action.data?.length && error === undefined) continue;
    const resource = (call === 'read' ? undefined : renames.get(`${node} ${paths[0]}`)) ?? paths[0]!;
    const data = action.data === undefined ? '' : payloadText(action.data, 'end');
    const effect =
      call === 'read'
        ? ({ kind: 'read', data: '', reply: error ?? data } as const)
        : ({ kind: 'write', data, reply: error ?? '', change: offset ? 'adds' : 'replaces' } as const);
    calls.push({
      ...effect,
      protocol: 'file',
      text: `${call} ${paths[0]}`,
      resource,
      isRejected: error !== undefined,
      node,
      peer: node,
      operation,
      stack,
      sent: order,
      received: order,
      answered: order,
      confirmed: order,
    });
  }
  return calls.reverse();
}
