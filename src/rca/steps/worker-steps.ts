/**
 * Finds the steps of background workers that handle an id of the witness. A worker that polls a table or a
 * queue has no causal link to the request that the simulator could see, so only the data connects them.
 */
import { type History, NONE } from '../../core/history/history.ts';
import type { Call, RedisValue } from '../../protocols/call.ts';
import { redisValueText, sqlReplyText, sqlRequestText } from './call-text.ts';
import { type Draft, textOf } from './draft.ts';

/** A shorter id is also a common count or term, so it must be in a position where an id is expected. */
const DISTINCTIVE_LENGTH = 4;
/** The last argument of these Redis commands is an element of a collection. */
const ELEMENT_WRITE = /PUSH|ADD|REM/;

/** The parts of a step in which an id may occur. They are rendered once for all ids of the witness. */
interface StepContent {
  readonly step: Draft;
  readonly text: string;
  readonly items: readonly string[];
}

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
  let contents: readonly StepContent[] | undefined;
  for (const invocation of witness) {
    const id = idOf(history, invocation);
    if (id === undefined) continue;
    const hasId = idTest(id);
    contents ??= candidates.map(stepContent);
    for (const each of contents)
      if (each.step.atMs >= msAt(history, invocation) && hasId(each)) found.add(each.step);
  }
  const transactions = new Set([...found].flatMap(({ call }) => call?.transaction ?? []));
  for (const step of candidates)
    if (step.call?.transaction !== undefined && transactions.has(step.call.transaction)) found.add(step);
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

function idTest(id: string): (content: StepContent) => boolean {
  const whole = `${id}(?![\\w.-])`;
  const anywhere = new RegExp(`(?<![\\w.$])${whole}`);
  // `"orderId":7`, `id=7`, `/orders/7` and `order:7`
  const named = new RegExp(`(?:(?:\\bid|_id|Id)\\\\?"?(?::| ?= ?)\\\\?["']?|[a-z][/:])${whole}`);
  const mention = id.length >= DISTINCTIVE_LENGTH ? anywhere : named;
  return ({ text, items }) => mention.test(text) || items.includes(id);
}

function stepContent(step: Draft): StepContent {
  const items = step.call === undefined ? [] : itemValues(step.call).map(redisValueText);
  return { step, text: searchedText(step), items };
}

/** The title of a SQL step has the id of its session, which is none of the application's data. */
function searchedText({ call, title, body = '', response, laterResponse = '' }: Draft): string {
  return call !== undefined && isSql(call)
    ? `${sqlRequestText(call).text} ${sqlReplyText(call)}`
    : textOf({ title, body, response: response ?? laterResponse });
}

function isSql({ protocol }: Call): boolean {
  return protocol === 'postgres' || protocol === 'mysql';
}

/** The values of a call that may be the id of an item. A count or a timeout is none of them. */
function itemValues(call: Call): readonly RedisValue[] {
  const { protocol, command, parameters, facts, outcome } = call;
  if (isSql(call))
    return [...parameters, ...(outcome?.results ?? []).flatMap(({ rows = [] }) => rows.flat())];
  if (protocol !== 'redis' || outcome === undefined) return [];
  if (facts.change === 'takes') return [outcome.value ?? null].flat().slice(-1);
  return ELEMENT_WRITE.test(command) ? parameters.slice(-1) : [];
}
