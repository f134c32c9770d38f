/** Checks a target's client without making a run. */
import type { Scenario } from '../core/scenario.ts';
import {
  describedClientOf,
  FIND_DOCUMENT,
  type LearningOptions,
  type ResourceFindings,
} from '../target/described-client.ts';
import { ownClusterReply, resourceFindings } from './client-check.ts';
import { scenarioWithResources } from './learned-resources.ts';
import { type PrepareOptions, withCheckRequest } from './phases/prepare.ts';

/**
 * Only checks the resources of a scenario, and returns those that fit and the misfits of the others. Throws
 * a `FaultlineError` if the system does not start or exits. Undefined if the check is interrupted.
 */
export function checkResources(
  options: PrepareOptions,
  learning: LearningOptions = {},
): Promise<ResourceFindings | undefined> {
  return withCheckRequest(options, async (check, parts) => {
    await describedClientOf(parts.target.plugin, parts.workload.name)?.checkRequirements(parts.deployment);
    return resourceFindings({ ...check, learning }, parts);
  });
}

/** Like `checkResources`, but only requests the system's OpenAPI document. Null if it has none. */
export function requestApiDocument(options: PrepareOptions): Promise<string | null | undefined> {
  return withCheckRequest(options, (check, parts) =>
    ownClusterReply<string | null>(check, parts, FIND_DOCUMENT),
  );
}

/** Returns the scenario with the resources that a run of it would use. The catalog retains the check. */
export function learnedScenario(options: PrepareOptions): Promise<Scenario> {
  return withCheckRequest(options, scenarioWithResources);
}
