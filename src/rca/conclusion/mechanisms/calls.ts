/** The calls that nodes made to other nodes and to their own files, and what became of each call. */
import type { CallStack, ProgramAction } from '../../../core/program-action.ts';
import type { Call as DecodedCall } from '../../../protocols/call.ts';
import type { SqlFacts } from '../../../protocols/sql/sql-facts.ts';
import type { Message } from '../../steps/messages.ts';
import { isWholeText, payloadText } from '../../steps/payload.ts';
import type { Fate } from './diagnosis.ts';
import { type Statement, statementOf } from './statements.ts';

/** A moment is the index of an action in the recording. This one is after all actions. */
export const NEVER = Number.POSITIVE_INFINITY;

export interface Call extends Statement {
  readonly node: string;
  /** The recipient; the node itself for a file. */
  readonly peer: string;
  readonly operation: number | undefined;
  readonly sendingOperation?: Message['sendingOperation'];
  readonly stack: CallStack;
  readonly sent: number;
  readonly received: number;
  /** When the peer sent its reply. */
  readonly answered: number;
  /** When the node received the reply. */
  readonly confirmed: number;
  readonly reply: string;
  /** The node received the start of the reply, or of the replies to its pipeline, and never the rest. */
  readonly isReplyCut?: boolean | undefined;
  /** The data or the reply is binary or long, so a value may be in it without being in its text. */
  readonly isDataCut?: boolean;
  /** The call without its values. */
  readonly shape: string;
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
  return one.peer === other.peer && one.shape === other.shape;
}

function withoutValues(text: string): string {
  return text.replace(/'[^']*'|-?[\da-f]*\d[-\da-f]*/g, '#');
}

/** What had become of the call at this moment. A write in a transaction shares the fate of the commit. */
export function fateAt(call: Call, moment: number): Fate {
  if (call.received >= moment) return 'undelivered';
  // A message that no decoder has understood may need no reply.
  if (call.protocol === 'other' && call.answered === NEVER) return 'done';
  if (call.confirmed >= moment) {
    if (call.isReplyCut) return 'partial';
    return appliedAt(call) < moment ? 'reply-lost' : 'unanswered';
  }
  if (call.isRejected) return 'rejected';
  if (call.kind !== 'write') return 'done';
  if (call.isVoid) return 'void';
  if (call.transaction === undefined) return 'done';
  const { end, endsWithCommit } = call.transaction;
  if (end === undefined || end.sent >= moment) return 'uncommitted';
  if (!endsWithCommit || end.isRolledBack) return 'rolled-back';
  if (end.confirmed < moment) return end.isRejected ? 'rejected' : 'committed';
  return appliedAt(call) < moment ? 'reply-lost' : fateAt(end, moment);
}

/** Whether the node had got an error, or no reply, by this moment. */
export function isUnsuccessful(call: Call, moment: number = NEVER): boolean {
  return (
    call.sent < moment && !call.isFarewell && !['done', 'committed', 'void'].includes(fateAt(call, moment))
  );
}

/** A routine handshake is among the calls only if it got no reply. */
export function networkCalls(messages: readonly Message[]): Call[] {
  const requests = withUndecodedReplies(messages).filter(
    ({ role, isHandshake, response }) =>
      role !== 'response' && (!isHandshake || (role === 'request' && !response?.received)),
  );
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

/** Without a decoder, the reply to a message is the peer's next message for the same operation. */
function withUndecodedReplies(messages: readonly Message[]): Message[] {
  const waiting = new Map<string, Message>();
  return messages.map((message) => {
    if (message.role !== 'data' || message.operation === undefined) return message;
    const [copy, key] = [{ ...message }, `${message.connection} ${message.operation}`];
    const request = waiting.get(key);
    if (request?.to !== message.from) waiting.set(key, copy);
    else if (waiting.delete(key)) request.response = message;
    return copy;
  });
}

function callOf(message: Message): Call {
  const { from, to, operation, stack, order, received, response, closing, connection } = message;
  const reply = response === undefined ? '' : `${response.title} ${response.body}`.trim();
  const statement = statementOf(message);
  return {
    ...statement,
    shape:
      statement.protocol === 'http' || statement.protocol === 'redis'
        ? callShape(message.call!)
        : withoutValues(statement.text),
    isDataCut: !isWholeText(statement.kind === 'read' ? reply : statement.data),
    sendingOperation: message.sendingOperation,
    isReplyCut: response?.isPartlyRead,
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

/** Scripts with the same first key differ in their source. */
function callShape({ protocol, name, text }: DecodedCall): string {
  return protocol === 'redis' && text !== '' ? text : name;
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
      isDataCut: !isWholeText(data),
      shape: withoutValues(`${call} ${resource}`),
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
