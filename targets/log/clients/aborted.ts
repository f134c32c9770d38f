/** The completions of operations that the brokers have certainly aborted or fenced. */
import type { Completion } from '../../../src/index.ts';

export const ABORTED: Completion = { type: 'fail', error: 'request-aborted' };
export const FENCED: Completion = { type: 'fail', error: 'txn-conflict' };
