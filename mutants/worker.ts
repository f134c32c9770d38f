/** A process that runs seeds of a target whose mutants are all built in, with one of them switched on. */
import { Catalog } from '../src/catalog.ts';
import type { Scenario } from '../src/core/scenario.ts';
import { serveJobs } from '../src/engine/pool/worker.ts';
import { checkedRun } from '../src/engine/seeds/seed.ts';
import { SWITCH } from './operators.ts';

export interface MutantJob {
  readonly scenario: Scenario;
  /** Null to run the correct program. */
  readonly mutant: number | null;
}

export interface MutantOutcome {
  /** A checker, `unknown`, `crash` or `hang`; null if the run is valid. */
  readonly failure: string | null;
  readonly traceHash: string | null;
  /** How often each mutant's code was executed: in the run, and while the target was loaded. */
  readonly passed: Readonly<Record<number, number>>;
  readonly atLoad: Readonly<Record<number, number>>;
  readonly wallMs: number;
}

const catalog = new Catalog();

/** Returns the execution counts from now on. */
function switchOn(mutant: number | null): Record<number, number> {
  const passed: Record<number, number> = {};
  const isOn = (asked: number) => {
    passed[asked] = (passed[asked] ?? 0) + 1;
    return asked === mutant;
  };
  Object.assign(globalThis, { [SWITCH]: isOn });
  return passed;
}

serveJobs(async ({ scenario, mutant }: MutantJob): Promise<MutantOutcome> => {
  const startMs = performance.now();
  const atLoad = switchOn(mutant);
  try {
    await catalog.target(scenario.target);
    const passed = switchOn(mutant);
    const { valid, anomalies, traceHash } = await checkedRun({ scenario, catalog });
    const failure = valid === true ? null : (anomalies[0]?.checker ?? 'unknown');
    return { failure, traceHash, passed, atLoad, wallMs: performance.now() - startMs };
  } catch (thrown) {
    if (mutant === null) throw thrown;
    return { failure: 'crash', traceHash: null, passed: {}, atLoad, wallMs: 0 };
  }
});
