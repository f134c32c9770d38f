/**
 * Finds the steps of background workers that handle an id of the witness. A worker that polls a table or a
 * queue has no causal link to the request that the simulator could see, so only the data connects them.
 */
import { type History, NONE } from '../../core/history/history.ts';
import type { Draft } from './draft.ts';

/** A shorter id is also a common count or term, so it must be in a position where an id is expected. */
const DISTINCTIVE_LENGTH = 4;
const SESSION = /^\[\d+\]/;
const BEGIN = /^\[\d+\] (BEGIN|START)\b/i;
const END = /^\[\d+\] (COMMIT|ROLLBACK|END)\b/i;
const COMMAND = /^[a-z]+$/i;

export function workerSteps(
  steps: readonly Draft[],
  history: History,
  witness: ReadonlySet<number>,
): Set<Draft> {
  // A worker's loop keeps the operation that has last woken it.
  const isBackground = ({ operation, atMs }: Draft) => {
    if (operation === undefined) return true;
    const completion = history.pairOf(operation);
    return completion !== NONE && history.typeAt(completion) === 'ok' && atMs > msAt(history, completion);
  };
  const candidates = steps.filter((step) => step.kind === 'message' && isBackground(step));
  const found = new Set<Draft>();
  for (const invocation of witness) {
    const id = idOf(history, invocation);
    if (id === undefined) continue;
    const hasId = idTest(id);
    for (const step of candidates) if (step.atMs >= msAt(history, invocation) && hasId(step)) found.add(step);
  }
  for (const transaction of transactionsOf(candidates))
    if (transaction.some((step) => found.has(step))) for (const step of transaction) found.add(step);
  const requests = new Set([...found].map(({ order }) => order));
  return new Set([...found, ...candidates.filter(({ requestOrder }) => requests.has(requestOrder ?? -1))]);
}

function msAt(history: History, index: number): number {
  return history.timeNsAt(index) / 1e6;
}

/** The short value of an operation on a key is an amount or a register's value, and identifies nothing. */
function idOf(history: History, invocation: number): string | undefined {
  const value = history.valueAt(invocation);
  const id: unknown = typeof value === 'object' ? (value as { id?: unknown } | null)?.id : value;
  if ((typeof id !== 'number' && typeof id !== 'string') || !/^[\w-]+$/.test(`${id}`)) return undefined;
  return history.keyAt(invocation) === undefined || `${id}`.length >= DISTINCTIVE_LENGTH
    ? `${id}`
    : undefined;
}

function idTest(id: string): (step: Draft) => boolean {
  const whole = `${id}(?![\\w.-])`;
  const anywhere = new RegExp(`(?<![\\w.$])${whole}`);
  // `"orderId":7`, `id=7`, `/orders/7` and `order:7`
  const named = new RegExp(`(?:(?:\\bid|_id|Id)\\\\?"?(?::| ?= ?)\\\\?["']?|[a-z][/:])${whole}`);
  const parameter = new RegExp(`\\[(?:[^\\]]*, )?${whole}[^\\]]*\\]$`);
  const column = new RegExp(`(?:\\(|, )${whole}`);
  // `LPUSH done 7`, and `RPOP jobs ⇒ 7`
  const lastArgument = new RegExp(`(?:^| )${whole}\\]?$`);
  return ({ title, body = '', response, laterResponse }) => {
    const result = response ?? laterResponse ?? '';
    const text = `${title.replace(SESSION, '')} ${body} ${result}`;
    if ((id.length >= DISTINCTIVE_LENGTH ? anywhere : named).test(text)) return true;
    if (SESSION.test(title)) return parameter.test(body) || column.test(result);
    if (!COMMAND.test(title) || result === '') return false;
    if (/pop|move/i.test(title)) return lastArgument.test(result);
    return /push|add|rem/i.test(title) && lastArgument.test(body);
  };
}

/** The statements of each SQL transaction. */
function transactionsOf(steps: readonly Draft[]): Draft[][] {
  const all: Draft[][] = [];
  const open = new Map<string, Draft[]>();
  for (const step of steps) {
    const session = `${step.lanes} ${SESSION.exec(step.title)?.[0]}`;
    if (BEGIN.test(step.title)) all.push(open.set(session, []).get(session)!);
    open.get(session)?.push(step);
    if (END.test(step.title)) open.delete(session);
  }
  return all;
}
