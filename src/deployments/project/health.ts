/** Probes a service with the strongest check that it has: its health check, its ports, or its process. */
import type { NodeHealth } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { PublishedPorts } from './published-ports.ts';

export interface ProbedService {
  readonly id: NodeId;
  readonly isUp: boolean;
  /** The service is a one-shot service, and has exited with code 0. */
  readonly hasFinished: boolean;
  /** Set if its ports are probed in place of a health check. */
  readonly ports: PublishedPorts | undefined;
  /** With `trustsEngine`, a recent pass of the health check saves running it again. */
  probe(options?: { readonly trustsEngine: boolean }): Promise<NodeHealth>;
}

/** What a deployment sees of a service at the time of a probe. Each text is a predicate. */
export interface Observation {
  /** Set if the service has finished with the outcome `may-have-given-up`. */
  readonly givenUp?: string | undefined;
  /** What the platform already knows to be wrong, such as `is paused`. No check runs then. */
  readonly problem: string | undefined;
  /** Set if the service has a health check. Resolves to the problem that the check finds. */
  readonly healthCheck: (() => Promise<string | undefined>) | undefined;
}

export async function serviceHealth(
  { id: node, hasFinished, ports }: ProbedService,
  { givenUp, problem: known, healthCheck }: Observation,
): Promise<NodeHealth> {
  if (givenUp !== undefined) return { node, probe: 'exit', inconclusive: givenUp };
  if (hasFinished) return { node, probe: 'exit' };
  const problem = known ?? (await (healthCheck?.() ?? ports?.probe()));
  const hasProbedPorts = known === undefined && ports?.haveListened;
  const probe = healthCheck !== undefined ? 'healthcheck' : hasProbedPorts ? 'port' : 'process';
  return problem === undefined ? { node, probe } : { node, probe, problem };
}
