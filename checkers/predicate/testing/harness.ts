/** Runs the checker on scripted transactions. */
import { harnessOf } from '../../lib/transactions/testing/harness.ts';
import { type PredicateOptions, predicate } from '../index.ts';

export const { check, anomaly, types } = harnessOf<PredicateOptions>(predicate);
