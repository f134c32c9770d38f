/** Adds to a diagnosis where the transactions of its statements began, and which connections they used. */
import { type Call, NEVER } from './calls.ts';
import type { CauseEvent, Diagnosis } from './diagnosis.ts';
import { callEvent, eventAt, inTimeOrder, type Optional, responseEvent } from './events.ts';
import { firstOf } from './journey.ts';
import type { Recording } from './recording.ts';

/** The stage and the defect stay as they are. */
export function withTransactions(run: Recording, found: Diagnosis): Diagnosis {
  const { stage, defect, main } = found;
  // The diagnosis of a stall already has the transaction that held its calls up.
  if (stage === 'resumed') return defect === 'out-of-order' ? withConnections(run, found, []) : found;
  const cited = [main, ...found.events].flatMap((event) => statementOf(run, event) ?? []);
  const isOpen = main.kind === 'call' && main.fate === 'uncommitted';
  const isAboutTransaction = stage === 'committed' && (defect === 'out-of-order' || isOpen);
  const context =
    firstOf(cited, (call) => missedTransaction(run, call)) ??
    firstOf(cited, (call) =>
      isAboutTransaction || isInOtherRequest(run, call) ? enclosingTransaction(run, call) : undefined,
    );
  return context === undefined ? found : withConnections(run, found, context);
}

/** The `BEGIN` that the call's request has sent before the call, unless the request has sent an end since. */
function ownBegin(run: Recording, call: Call): Call | undefined {
  const last = boundaries(run, call).findLast(({ sent }) => sent < call.sent);
  return last?.kind === 'begin' ? last : undefined;
}

/** The familiar name for two calls in one transaction. Undefined unless they belong to two requests. */
export function sharingName(run: Recording, earlier: Call, later: Call): Diagnosis['name'] {
  const [first, second] = [run.requestOf(earlier), run.requestOf(later)];
  if (first === undefined || second === undefined || first === second) return undefined;
  const joined = second.calls.find(({ transaction }) => transaction === later.transaction) ?? later;
  const isLeaked = earlier.transaction?.begin.operation === first.index && first.responded < joined.sent;
  return isLeaked ? 'leaked-transaction' : 'shared-transaction';
}

/** The statements with which the call's request began or ended transactions on the call's database. */
function boundaries(run: Recording, call: Call): Call[] {
  return (run.requestOf(call)?.calls ?? []).filter(
    ({ kind, node, peer }) =>
      node === call.node && peer === call.peer && ['begin', 'commit', 'rollback'].includes(kind),
  );
}

function statementOf(run: Recording, { kind, action }: CauseEvent): Call | undefined {
  if (kind !== 'call') return undefined;
  return run.calls.find(({ sent, protocol }) => sent === action && protocol === 'sql');
}

function isInOtherRequest(run: Recording, call: Call): boolean {
  const begin = call.transaction?.begin;
  return begin !== undefined && !run.isOfWorker(call) && sharingName(run, begin, call) !== undefined;
}

/** The request had begun a transaction, but the call used another connection or came after its end. */
function missedTransaction(run: Recording, call: Call): Optional[] | undefined {
  const begin = call.kind === 'begin' ? undefined : ownBegin(run, call);
  if (begin?.transaction === undefined || begin.transaction === call.transaction) return undefined;
  const end = begin.connection === call.connection && begin.transaction.end;
  return [callEvent(run, begin), end && callEvent(run, end)];
}

/** How the call's transaction began, and the response of a request that left it open. */
function enclosingTransaction(run: Recording, call: Call): Optional[] | undefined {
  if (call.transaction === undefined) return undefined;
  const { begin, end } = call.transaction;
  const owner = run.isOfWorker(begin) ? undefined : run.requestOf(begin);
  const until = owner?.responded ?? NEVER;
  const closed = run.connections.get(begin.connection)?.ended ?? NEVER;
  if (owner === undefined || until < begin.sent || until >= Math.min(end?.sent ?? NEVER, closed))
    return [callEvent(run, begin)];
  const next = boundaries(run, begin).find(({ sent }) => sent > begin.sent && sent < until);
  const omission = eventAt(run, begin.node, until, { kind: 'omission', what: 'end', count: 1, until });
  return [
    callEvent(run, begin),
    // A pool may have sent the request's commit on another connection.
    next && callEvent(run, next),
    responseEvent(run, owner),
    { ...omission, action: begin.sent },
  ];
}

function withConnections(run: Recording, found: Diagnosis, context: readonly Optional[]): Diagnosis {
  const events = inTimeOrder([...found.events, ...context]);
  const ids = events.map((event) => statementOf(run, event)?.connection);
  const distinct = [...new Set(ids)].filter((id) => id !== undefined);
  const numbered = events.map((event, i) =>
    ids[i] === undefined ? event : { ...event, connection: distinct.indexOf(ids[i]) + 1 },
  );
  return { ...found, events: numbered, main: numbered[events.indexOf(found.main)] ?? found.main };
}
