/**
 * Gives a scenario the descriptions of its resources. The check of the client learns them once per command.
 * No file caches them, because the application may offer more operations than it did at the last command.
 */
import { hash } from 'node:crypto';
import type { Catalog } from '../catalog.ts';
import { checkAnomaliesOf, type Scenario } from '../core/scenario.ts';
import { settingValues } from '../core/setting.ts';
import { describedClientOf, type ResourceFindings } from '../target/described-client.ts';
import type { LearnedResources } from '../target/resource-description.ts';
import type { Parts } from './assemble.ts';
import {
  type CheckRequest,
  checkFailures,
  resourceFindings,
  throwIfMisfit,
  unlessSystemFails,
} from './client-check.ts';

/** The fields of a scenario that hold what was learned. Both are absent if the system did not start. */
export type LearnedFields = Pick<Scenario, 'resources' | 'learning'>;

type Learning = NonNullable<Scenario['learning']>;

export type LearningRequest = CheckRequest & LearningReports;

export interface LearningReports {
  /** Says why the resources of a stored scenario are not used. */
  onOutdated?(text: string): Promise<void>;
  /** Called if this request made the check, and not if it used the findings of an earlier one. */
  onLearned?(learned: LearnedResources, given: LearnedResources): Promise<void>;
}

export function learnedFields({ resources, learning }: LearnedFields): LearnedFields {
  return { ...(resources && { resources }), ...(learning && { learning }) };
}

/** The resources as the target describes them. Undefined if the client of the workload has none. */
function targetResources({ target, workload }: Parts): LearnedResources | undefined {
  return describedClientOf(target.plugin, workload.name)?.resources;
}

/** Returns `request.scenario` itself if it needs no change. Throws `BadInputError` for a misfit. */
export async function scenarioWithResources(request: LearningRequest, parts: Parts): Promise<Scenario> {
  const given = targetResources(parts);
  if (given === undefined) return request.scenario;
  const { resources: stored, learning, ...scenario } = request.scenario;
  const described = describedClientOf(parts.target.plugin, parts.workload.name)!;
  const digest = hash('sha256', JSON.stringify(given));
  if (described.description.check === false)
    return { ...scenario, resources: given, learning: { digest, notes: [] } };
  if (stored !== undefined) {
    const { overreach } = await import('../clients/resources/learn/overreach.ts');
    const problem =
      learning?.digest === digest
        ? overreach(stored as LearnedResources, given)
        : 'the target now describes them differently';
    if (problem === undefined) return withPresentAnomalies(request, parts);
    await request.onOutdated?.(`the stored resources are learned again, because ${problem}`);
  }
  await described.checkRequirements(parts.deployment);
  const findings = await findingsOnce({ ...request, scenario }, parts);
  if (findings === undefined) return scenario;
  throwIfMisfit(parts, findings.misfits[0]);
  return { ...scenario, resources: findings.learned, learning: learningOf(digest, findings) };
}

function learningOf(digest: string, { notes, anomalies = [] }: ResourceFindings): Learning {
  return { digest, notes, ...(anomalies.length > 0 && { anomalies }) };
}

/** The system may have been fixed since a stored check saw an anomaly, so the check is made again. */
async function withPresentAnomalies(request: LearningRequest, parts: Parts): Promise<Scenario> {
  if (checkAnomaliesOf(request.scenario).length === 0) return request.scenario;
  const { resources: _resources, learning, ...scenario } = request.scenario;
  const findings = await findingsOnce({ ...request, scenario }, parts);
  if (findings === undefined || findings.misfits.length > 0) return request.scenario;
  const { digest, notes } = learning!;
  return { ...request.scenario, learning: learningOf(digest, { ...findings, notes }) };
}

async function findingsOnce(request: LearningRequest, parts: Parts): Promise<ResourceFindings | undefined> {
  const checks = await checksIn(request.catalog);
  const key = checkKey(request.scenario);
  if (checks.has(key)) return checks.get(key);
  request.onPhase?.('checking the client');
  const names = Object.keys(targetResources(parts)!);
  const onResource = (name: string): void =>
    request.onPhase?.(`checking the client: ${name} (${names.indexOf(name) + 1} of ${names.length})`);
  checks.set(
    key,
    unlessSystemFails(request, () => resourceFindings({ ...request, learning: { onResource } }, parts)),
  );
  const findings = await checks.get(key);
  // A real system that did not start may start for the next seed.
  if (findings === undefined && (!parts.deployment.deterministic || request.signal?.aborted))
    checks.delete(key);
  if (findings?.misfits.length === 0) await request.onLearned?.(findings.learned, targetResources(parts)!);
  request.onPhase?.('starting the nodes');
  return findings;
}

/** The result of a check as plain data, which a worker process gets so that it does not repeat the check. */
export interface SharedCheck {
  readonly key: string;
  readonly findings: ResourceFindings | undefined;
  /** The target, and the error of the check's cluster, if that failed. */
  readonly failure?: readonly [string, string] | undefined;
}

/** Undefined unless this catalog has made the check of the scenario. */
export async function sharedCheck(scenario: Scenario, catalog: Catalog): Promise<SharedCheck | undefined> {
  const checks = await checksIn(catalog);
  const key = checkKey(scenario);
  if (!checks.has(key)) return undefined;
  const findings = await checks.get(key);
  const error = (await checkFailures(catalog)).get(scenario.target);
  return { key, findings, failure: error === undefined ? undefined : [scenario.target, error] };
}

export async function adoptCheck({ key, findings, failure }: SharedCheck, catalog: Catalog): Promise<void> {
  if (failure !== undefined) (await checkFailures(catalog)).set(...failure);
  (await checksIn(catalog)).set(key, Promise.resolve(findings));
}

function checksIn(catalog: Catalog): Promise<Map<string, Promise<ResourceFindings | undefined>>> {
  return catalog.once('checks of resources', async () => new Map());
}

/**
 * A setting can change what the application offers. A seed must use what its reproduce command will learn, so
 * seeds share a check only if they run the same system.
 */
function checkKey({ target, workload, on, bug, nodes, settings }: Scenario): string {
  return JSON.stringify([target, workload, on, bug, nodes, settingValues(settings)]);
}
