/** A user's server that must be available must be so on each node, and for each function. */
import type { Catalog } from '../catalog.ts';
import type { Scenario } from '../core/scenario.ts';
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { type CheckInput, runCheckers } from './analysis.ts';
import { isUsersSystem } from './client-errors.ts';

const CHECKER = 'partial-outages';

interface Checked {
  readonly scenario: Scenario;
  readonly evidence: RunEvidence;
  readonly results: readonly CheckResult[];
}

/** No result if there was no such outage, or if the whole system was unavailable. */
export async function partialOutageResults(
  { scenario, evidence, results }: Checked,
  input: CheckInput,
  catalog: Catalog,
): Promise<CheckResult[]> {
  const mayBeAvailable = results.some(({ checker, valid }) => checker === 'availability' && valid !== false);
  const isChecked = results.some(({ checker }) => checker === CHECKER);
  if (!mayBeAvailable || isChecked || !evidence.isExternal || !isUsersSystem(scenario, catalog)) return [];
  const { plugin } = await catalog.find('checker', CHECKER);
  const checker = plugin.create(scenario.recoveryS > 0 ? { boundMs: scenario.recoveryS * 1000 } : {});
  return runCheckers([checker], input).filter(({ stats }) => Number(stats?.outages) > 0);
}
