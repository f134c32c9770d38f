/** Checks a history with the reference implementation, call by call, for use in comparisons. */
import type { History } from '../../../src/index.ts';
import type { Model } from '../../lib/models/model.ts';
import type { Call } from '../calls.ts';
import { callsByKey, type KeyCalls } from '../parts.ts';
import { Semantics } from '../semantics.ts';
import { isLinearizable } from './wgl.ts';

/** The single key of a history whose operations the model supports. */
export function wholeOf(model: Model, history: History, failObserves: boolean): KeyCalls {
  const parts = callsByKey(history, new Semantics(model), { failObserves });
  if ('unknownAt' in parts) throw new Error(`operation ${parts.unknownAt} is unknown`);
  return parts[0]!;
}

export function isLinearizableByReference(semantics: Semantics, calls: readonly Call[]): boolean {
  return isLinearizable(
    semantics.model,
    calls.map((call) => ({ ...call, op: semantics.opOf(call.cls) })),
  );
}

export function formatHistory(history: History): string {
  const lines = [...history].map(({ index, type, process, f, value, error }) => {
    const ended = error === undefined ? '' : ` ${error}`;
    return `${index} process ${process} ${type} ${f} ${JSON.stringify(value)}${ended}`;
  });
  return lines.join('\n');
}
