/** The calls that nodes made to other nodes and to their own files, and what became of each call. */
import type { CallStack, ProgramAction } from '../../../core/program-action.ts';
import type { Call as DecodedCall } from '../../../protocols/call.ts';
import type { SqlFacts } from '../../../protocols/sql/sql-facts.ts';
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
  readonly end: Call | undefined;
  readonly endsWithCommit: boolean;
  /** All of its reads may see one state. */
  mayUseSnapshot: boolean;
}

/** The call whose reply says whether a write took effect: the end of its transaction, or the write itself. */
export function decidingCall(call: Call): Call {
  return call.isRejected ? call : (call.transaction?.end ?? call);
}

/** False if the write certainly had no effect. */
export function mayHaveApplied(call: Call): boolean {
  if (call.kind !== 'write' || call.isVoid) return false;
  if (call.transaction?.endsWithCommit === false) return false;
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
  const isSameRow =
    one.row === undefined ||
    other.row === undefined ||
    (one.row.column === other.row.column && one.row.value === other.row.value);
  const keysOf = ({ keys, resource }: Call) => keys ?? [resource];
  return one.peer === other.peer && keysOf(one).some((key) => keysOf(other).includes(key)) && isSameRow;
}

/** A Redis command, such as a script or a move, may name a key anywhere among its arguments. */
export function namesKey({ args }: Call, key: string): boolean {
  return args?.includes(key) === true;
}

/** Any other write may concern only some of the rows, members or fields of its resource. */
export function isWholeWrite({ command, row }: Call): boolean {
  return command === 'SET' || command === 'PUT' || row !== undefined;
}

/** The calls differ at most in their values. */
export function isSameStatement(one: Call, other: Call): boolean {
  const shapeOf = ({ text }: Call) => text.replace(/'[^']*'|-?[\da-f]*\d[-\da-f]*/g, '#');
  return one.peer === other.peer && one.kind === other.kind && shapeOf(one) === shapeOf(other);
}

export function networkCalls(messages: readonly Message[]): Call[] {
  const requests = messages.filter(({ role, isHandshake }) => role !== 'response' && !isHandshake);
  const calls = requests.map(callOf);
  const byDecoded = new Map(requests.map(({ call }, i) => [call, calls[i]!]));
  const transactions = new Map<DecodedCall, Transaction>();
  for (const [decoded, call] of byDecoded) {
    const { begin, end } = decoded?.transaction ?? {};
    // A text that is a whole transaction takes effect as a single statement does.
    if (begin === undefined || (begin === end && isCommit(end))) continue;
    if (!transactions.has(begin))
      transactions.set(begin, {
        begin: byDecoded.get(begin) ?? call,
        end: end && byDecoded.get(end),
        endsWithCommit: end !== undefined && isCommit(end),
        // MySQL's default isolation level is REPEATABLE READ.
        mayUseSnapshot: begin.protocol !== 'postgres',
      });
    call.transaction = transactions.get(begin)!;
    call.transaction.mayUseSnapshot ||= call.traits?.usesSnapshot === true;
  }
  return calls;
}

/** `end` has ended a transaction. SQL that is no rollback commits, as a change of MySQL's schema does. */
function isCommit(end: DecodedCall): boolean {
  if (end.command !== 'query') return end.facts.kind === 'commit';
  return !(end.facts as SqlFacts).statements.some(({ kind }) => kind === 'rollback');
}

function callOf(message: Message): Call {
  const { from, to, operation, stack, order, received, response, closing, connection } = message;
  const reply = response === undefined ? '' : `${response.title} ${response.body}`.trim();
  return {
    ...statementOf(message),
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
