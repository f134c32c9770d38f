/**
 * Helpers for scripted CRDT histories: one 2 ms operation per line, on replicas that converge within 100 ms.
 */
import type { CheckContext, CheckResult } from '../../../src/index.ts';
import { contextOf, historyOf, type OpSpec } from '../../testing/history.ts';
import { type CrdtOptions, crdt } from '../index.ts';

const LENGTH_MS = 2;
export const CONVERGENCE_MS = 100;

/** By default, process 1 uses replica n1, and so on. */
export function op(
  process: number,
  f: string,
  value: unknown,
  fromMs: number,
  more: Partial<OpSpec> = {},
): OpSpec {
  const replica = `n${process}`;
  const response =
    f === 'read' ? { value: null, output: { value, replica } } : { value, output: { replica } };
  return { process, f, fromMs, toMs: fromMs + LENGTH_MS, ...response, ...more };
}

/** An operation that never gets a response. */
export function lost(process: number, f: string, value: unknown, fromMs: number): OpSpec {
  return { process, f, value, fromMs, toMs: fromMs + LENGTH_MS, outcome: 'info' };
}

export function checkCrdt(
  specs: readonly OpSpec[],
  options: CrdtOptions = {},
  context: Partial<CheckContext> = {},
): CheckResult {
  return crdt({ convergenceMs: CONVERGENCE_MS, ...options }).check(historyOf(specs), contextOf(context));
}

/** All anomalies, as `type: message`. */
export function anomaliesOf(specs: readonly OpSpec[], options: CrdtOptions = {}): string[] {
  return checkCrdt(specs, options).anomalies.map(({ type, message }) => `${type}: ${message}`);
}
