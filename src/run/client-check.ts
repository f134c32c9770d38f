/**
 * Checks a client description before the system: a few operations, one at a time and without faults. They
 * get a cluster of their own, so the real run starts with the same data and trace as it would without them.
 */
import { type Catalog, isPath } from '../catalog.ts';
import type { Cluster } from '../core/cluster.ts';
import { BadInputError, FaultlineError } from '../core/errors.ts';
import type { Completion } from '../core/history/op.ts';
import { NodeFailure } from '../core/node-failure.ts';
import type { Plan } from '../core/plan.ts';
import type { Scenario } from '../core/scenario.ts';
import { CHECK_CLIENT, describedClientOf, type Misfit, misfitMessage } from '../target/described-client.ts';
import { clientNodesOf } from '../target/server-target.ts';
import type { Parts } from './assemble.ts';

export interface CheckRequest {
  readonly scenario: Scenario;
  readonly catalog: Catalog;
  readonly plan?: Plan | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Starts a cluster that nothing records. */
  start(scenario: Scenario, parts: Parts): Promise<Cluster>;
}

const ADVICE = 'If it is right, the system fails even then; "check: false" lets the run go on and show how.';

/** Throws `BadInputError`. Each process checks a description once, whatever the number of its seeds. */
export async function checkClient(request: CheckRequest, parts: Parts): Promise<void> {
  const { scenario, catalog, plan } = request;
  const { target, workload, deployment } = parts;
  const described = describedClientOf(target.plugin, workload.name)!;
  await described.checkRequirements();
  // A run that repeats or varies another has the description of that one.
  const isRepeated = (plan ?? scenario.file ?? scenario.whatIf) !== undefined;
  if (isRepeated || described.description.check === false || !isPath(scenario.target)) return;
  const key = JSON.stringify(['client check', scenario.target, workload.name, deployment.name]);
  const misfit = await catalog.once(key, () => misfitIn(request, parts));
  if (misfit !== null)
    throw new BadInputError('client-misfit', `${misfitMessage(workload.name, misfit)}\n${ADVICE}`);
}

/** Null also if the system does not start or ends: the real run then says so, and keeps the logs. */
async function misfitIn({ scenario, signal, start }: CheckRequest, parts: Parts): Promise<Misfit | null> {
  const { triggers: _triggers, forks: _forks, ...rest } = scenario;
  const calm = { ...rest, nemeses: [], concurrency: 1, seed: 0, invariants: false } as const;
  const cluster = await start(calm, { ...parts, nemeses: [], eligibleNodes: null });
  try {
    await cluster.ready();
    const client = cluster.client(0, clientNodesOf(parts.target.plugin, scenario.nodes)[0]!);
    let completion: Completion | undefined;
    client.invoke({ f: CHECK_CLIENT }, (done) => {
      completion = done;
    });
    const hasExited = (): boolean => cluster.exits.some(({ isRestarted }) => !isRestarted);
    await cluster.time.runUntil(() => completion !== undefined || signal?.aborted === true || hasExited());
    client.close();
    if (completion?.type === 'info') throw new Error(`the check of the client failed: ${completion.message}`);
    return hasExited() ? null : ((completion?.value ?? null) as Misfit | null);
  } catch (error) {
    const isOfSystem = error instanceof NodeFailure || error instanceof FaultlineError;
    if (!isOfSystem || error instanceof BadInputError) throw error;
    return null;
  } finally {
    await cluster.close();
  }
}
