/**
 * The compiled simulator, in any tier. Outside the unit tier vitest transforms the sources, in which each use
 * of an import is then a getter call, and a simulation makes millions.
 */
import { createRequire } from 'node:module';
import type * as catalog from '../../src/catalog.ts';
import type * as swarms from '../../src/engine/seeds/swarm.ts';
import type * as sdk from '../../src/index.ts';
import type * as assembly from '../../src/run/assemble.ts';
import type * as plans from '../../src/run/plan-of-run.ts';
import type * as resolve from '../../src/run/resolve.ts';
import type * as verification from '../../src/run/verify.ts';
import type * as runs from '../../src/run.ts';

export const load = createRequire(new URL('../../dist/src/', import.meta.url));

export const { Catalog } = load('./catalog.js') as typeof catalog;
export const { MalformedError, Reader, Writer } = load('./index.js') as typeof sdk;
export const { swarm } = load('./engine/seeds/swarm.js') as typeof swarms;
export const { assemble } = load('./run/assemble.js') as typeof assembly;
export const { planOfRun } = load('./run/plan-of-run.js') as typeof plans;
export const { resolveScenario } = load('./run/resolve.js') as typeof resolve;
export const { run } = load('./run.js') as typeof runs;
export const { verify } = load('./run/verify.js') as typeof verification;
