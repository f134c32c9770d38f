/** The operations that an anomaly is about: its witness, and those that only its message names. */
import { type History, NONE } from '../history/history.ts';
import type { Anomaly } from './verdict.ts';

/** `process 13's cas from 6 to 14 had failed, at 2.19 s` */
const FAILED_OPERATION = /process (\d+)'s ([\w-]+) [^:;]*?had failed, at (\d+\.(\d+)) s/g;

/**
 * Returns invocations. A failed operation is no part of a linearizability witness, because it must have had
 * no effect. If the message names one, it is the likely cause.
 */
export function citedOperations(history: History, { ops, key, message }: Anomaly): number[] {
  const failed = [...String(message).matchAll(FAILED_OPERATION)].flatMap(([, process, f, time, decimals]) => {
    const isNamed = (op: number): boolean =>
      history.typeAt(op) === 'invoke' &&
      history.outcomeOf(op) === 'fail' &&
      `${history.processAt(op)} ${history.fAt(op)} ${history.keyAt(op)}` === `${process} ${f} ${key}` &&
      Math.abs(history.timeNsAt(history.pairOf(op)) / 1e9 - Number(time)) <= Number(`1e-${decimals!.length}`);
    return Array.from({ length: history.length }, (_, op) => op).filter(isNamed);
  });
  return [...new Set([...failed.filter((op) => !ops.includes(op)), ...ops])];
}

/** Whether one of these operations was in flight at some time of the period. */
export function isAnyInFlight(
  history: History,
  ops: readonly number[],
  fromMs: number,
  untilMs: number,
): boolean {
  return ops.some((op) => {
    const end = history.pairOf(op);
    return history.timeNsAt(op) / 1e6 <= untilMs && (end === NONE || history.timeNsAt(end) / 1e6 >= fromMs);
  });
}
