/** The completion of an operation that the brokers have certainly aborted or fenced. */
import type { Completion, Env } from '../../../src/index.ts';

/** See the setting `aborts`. */
export function aborted({ settings }: Pick<Env<never>, 'settings'>, cause: 'aborted' | 'fenced'): Completion {
  if (settings.aborts === 'info') return { type: 'info', error: cause };
  return { type: 'fail', error: cause === 'aborted' ? 'request-aborted' : 'txn-conflict' };
}
