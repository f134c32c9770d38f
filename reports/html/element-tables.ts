/**
 * The history of one element of a set, queue or ledger: which operation added it, and which observed it. Long
 * lists are summarized by that element.
 */
import type { Anomaly, History } from '../../src/index.ts';
import { NONE } from '../../src/index.ts';
import type { Evidence } from './explained.ts';
import { countText, momentText, NS_PER_MS, opText, valueText } from './format.ts';
import { type Cell, cell, type Picture, table } from './picture.ts';

/** Lists up to this length are shown as they are. */
const SHORT = 12;
const ELEMENTS_MAX = 12;

/** Positions of an element in a list; an entry may be a pair [element, count], or name it as its id. */
export function positionsOf(value: unknown, element: unknown): number[] {
  if (!Array.isArray(value)) return [];
  const text = JSON.stringify(element);
  const isIt = (item: unknown): boolean =>
    typeof item === 'object' ? JSON.stringify(item) === text : item === element;
  const found: number[] = [];
  for (let i = 0; i < value.length; i++) if (isIt(value[i]) || isIt(idOf(value[i]))) found.push(i);
  return found;
}

function idOf(item: unknown): unknown {
  if (Array.isArray(item)) return item[0];
  return typeof item === 'object' && item !== null && 'id' in item ? item.id : undefined;
}

/** By operation, a summary such as `read → 214 elements, without 17`. */
export function describeLists(
  history: History,
  ops: readonly number[],
  element: unknown,
): ReadonlyMap<number, string> {
  const described = new Map<number, string>();
  for (const op of ops) {
    const list = responseOf(history, op);
    if (!Array.isArray(list) || list.length <= SHORT) continue;
    const times = positionsOf(list, element).length;
    const how = times === 0 ? 'without' : 'with';
    const often = times > 1 ? ` ${times} times` : '';
    const text = `${countText(list.length)} elements, ${how} ${valueText(element)}${often}`;
    described.set(op, `${history.fAt(op)} → ${text}`);
  }
  return described;
}

/** The result of an operation; null if it is indeterminate. */
export function responseOf(history: History, op: number): unknown {
  return history.outcomeOf(op) === 'ok' ? history.valueAt(history.pairOf(op)) : null;
}

export function invokedText(history: History, op: number): string {
  return momentText(history.timeNsAt(op) / NS_PER_MS);
}

/** When it completed, or was invoked if it never did. */
export function endedText(history: History, op: number): string {
  const pair = history.pairOf(op);
  return momentText(history.timeNsAt(pair === NONE ? op : pair) / NS_PER_MS);
}

/** Name of the field of `detail` that holds the element. */
type Field = 'element' | 'value' | 'id';

/** History of each element that the check found wrong, a row each, this one first. */
export function elementTables({ anomaly, check, history }: Evidence, field: Field): Picture[] {
  const byElement = new Map<string, Anomaly>();
  for (const each of [anomaly, ...check.anomalies]) {
    const element = elementOf(each, field);
    const text = JSON.stringify(element);
    if (element !== undefined && !byElement.has(text)) byElement.set(text, each);
  }
  const all = [...byElement.values()].slice(0, ELEMENTS_MAX);
  const rows = all.map((each) => elementRow(each, history, elementOf(each, field)));
  const left = byElement.size - all.length;
  return [
    table({
      title: rows.length > 1 ? 'History of each element' : 'History of this element',
      columns: ['element', 'added', 'present', 'absent', 'anomaly'],
      rows,
      ...(left === 0 ? {} : { note: `and ${left} more` }),
    }),
  ];
}

export function elementOf({ detail }: Anomaly, field: Field): unknown {
  return (detail as Partial<Record<Field, unknown>> | undefined)?.[field];
}

function elementRow({ type, ops }: Anomaly, history: History, element: unknown): Cell[] {
  const text = JSON.stringify(element);
  const put = ops.filter((op) => JSON.stringify(history.valueAt(op)) === text);
  const others = ops.filter((op) => !put.includes(op));
  const shows = others.filter((op) => isObserved(responseOf(history, op), element));
  const lacks = others.filter((op) => !shows.includes(op));
  const times = (list: readonly number[]) =>
    list.map((op) => `${history.fAt(op)} at ${invokedText(history, op)}`);
  const isLoss = lacks.length > 0;
  const seen = isLoss && shows.length === 0 ? lastShowing(history, lacks[0]!, element) : shows;
  return [
    cell(valueText(element)),
    cell(put.map((op) => `${opText(history, op)} at ${endedText(history, op)}`).join(', ') || 'never'),
    cell(times(seen).join(', ') || 'never', isLoss ? 'plain' : 'wrong'),
    cell(times(lacks).join(', '), 'wrong'),
    cell(type.replaceAll('-', ' ')),
  ];
}

/** The last similar read that has the element, if any; the witness holds only what proves the loss. */
function lastShowing(history: History, read: number, element: unknown): number[] {
  const [f, key] = [history.fAt(read), history.keyAt(read)];
  for (let at = history.length - 1; at >= 0; at--) {
    if (history.typeAt(at) !== 'ok' || history.fAt(at) !== f || history.keyAt(at) !== key) continue;
    if (positionsOf(history.valueAt(at), element).length > 0) return [history.pairOf(at)];
  }
  return [];
}

function isObserved(answer: unknown, element: unknown): boolean {
  return JSON.stringify(answer) === JSON.stringify(element) || positionsOf(answer, element).length > 0;
}
