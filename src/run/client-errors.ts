/** Errors outside faults are reported in every run of a user's system or an external server. */
import type { Catalog } from '../catalog.ts';
import { maelstromCommandOf } from '../core/maelstrom-command.ts';
import type { Scenario } from '../core/scenario.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { type CheckInput, runCheckers } from './analysis.ts';

const CHECKER = 'client-errors';

/** Clients of bundled programs classify every error, and Maelstrom nodes are held to Maelstrom's rules. */
export function isUsersSystem({ target }: Scenario, catalog: Catalog): boolean {
  return !catalog.names('target').includes(target) && maelstromCommandOf(target) === undefined;
}

function applies(scenario: Scenario, catalog: Catalog): boolean {
  return isUsersSystem(scenario, catalog) && !scenario.extraCheckers?.includes(CHECKER);
}

/** No result if there was no such error. */
export async function clientErrorResults(
  scenario: Scenario,
  input: CheckInput,
  catalog: Catalog,
): Promise<CheckResult[]> {
  if (!applies(scenario, catalog)) return [];
  const { plugin } = await catalog.find('checker', CHECKER);
  const checker = plugin.create({ strict: false, recoveryMs: Math.max(1, scenario.recoveryS * 1000) });
  return runCheckers([checker], input).filter(({ stats }) => Number(stats?.errors) > 0);
}

/** Makes unexpected errors fail a sampled scenario that has no faults to excuse them. */
export function failingOnErrors(scenario: Scenario, catalog: Catalog): Scenario {
  if (scenario.nemeses.length > 0 || !applies(scenario, catalog)) return scenario;
  return { ...scenario, extraCheckers: [...(scenario.extraCheckers ?? []), CHECKER] };
}
