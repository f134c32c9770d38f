/**
 * The simulator as it was built, for tests that make hundreds of runs. In the modules that vitest makes of
 * our sources each use of an import is a call, which a simulation pays for millions of times.
 */
import { createRequire } from 'node:module';
import type * as planted from '../../mutants/planted.ts';
import type * as catalog from '../../src/catalog.ts';
import type * as plans from '../../src/run/plan-of-run.ts';
import type * as resolve from '../../src/run/resolve.ts';
import type * as runs from '../../src/run.ts';
import type * as verification from '../../src/verify.ts';

const load = createRequire(new URL('../../dist/src/', import.meta.url));

export const { Catalog } = load('./catalog.js') as typeof catalog;
export const { planOfRun } = load('./run/plan-of-run.js') as typeof plans;
export const { resolveScenario } = load('./run/resolve.js') as typeof resolve;
export const { run } = load('./run.js') as typeof runs;
export const { verify } = load('./verify.js') as typeof verification;
export const { failureWithoutBug, soakedBug } = load('../mutants/planted.js') as typeof planted;
