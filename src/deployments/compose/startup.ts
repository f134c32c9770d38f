/** Waits until every service is running and healthy, and every job has completed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { FaultlineError } from '../../core/errors.ts';
import { excerptOf } from './exec.ts';
import type { ServiceNode } from './service-node.ts';
import { jobHint } from './service-roles.ts';

const POLL_MS = 250;
/** Compose gives up on an unhealthy service, however long faultline would wait. */
const UNHEALTHY_ADVICE =
  'if it is only slow to start, raise `start_period` or `retries` of its health check, not --start-timeout';

export interface Startup {
  readonly nodes: readonly ServiceNode[];
  /** The services that must run to completion. */
  readonly jobs: readonly string[];
  /** `docker compose up`, which starts the services in the order of their dependencies. */
  readonly up: Promise<unknown>;
  readonly timeoutS: number;
  /** The option that sets `timeoutS`. */
  readonly timeoutName: string;
  /** False while the run waits for the system to announce `antithesis_setup`. */
  readonly isSetUp: () => boolean;
  readonly signal: AbortSignal;
}

interface Pending {
  readonly node: ServiceNode;
  readonly what: string;
  readonly isFatal?: true;
  readonly advice?: string;
  /** It has not been started, because it depends on another service. */
  readonly isBlocked?: true;
}

/** Throws a `FaultlineError` that names the service and quotes its log. */
export async function untilReady({
  nodes,
  jobs,
  up,
  timeoutS,
  timeoutName,
  isSetUp,
  signal,
}: Startup): Promise<void> {
  let outcome: { error?: unknown } | undefined;
  up.then(
    () => {
      outcome = {};
    },
    (error: unknown) => {
      outcome = { error };
    },
  );
  const endMs = performance.now() + timeoutS * 1000;
  while (!signal.aborted) {
    // Read before the states, so that they explain a failure of Compose if they can.
    const composed = outcome;
    const pending = (await Promise.all(nodes.map((node) => pendingOf(node, jobs)))).filter(
      (each) => each !== null,
    );
    const fatal = pending.find(({ isFatal }) => isFatal);
    if (fatal !== undefined) throw new FaultlineError('node-died', await described(fatal));
    if (composed?.error !== undefined) throw composed.error;
    if (composed !== undefined && pending.length === 0 && isSetUp()) return;
    if (performance.now() > endMs) {
      const first = pending.find(({ isBlocked }) => !isBlocked) ?? pending[0];
      const waiting = isSetUp() ? 'Compose is still starting it' : 'no service has reported antithesis_setup';
      const reason = first === undefined ? waiting : await described(first);
      const message = `the project was not ready within ${timeoutS} s (${timeoutName}): ${reason}`;
      throw new FaultlineError('start-timeout', message);
    }
    await sleep(POLL_MS);
  }
  throw new FaultlineError('start-timeout', 'the run ended before the project was ready');
}

async function pendingOf(node: ServiceNode, jobs: readonly string[]): Promise<Pending | null> {
  const { Status, ExitCode, Health, OOMKilled } = await node.state();
  const isJob = jobs.includes(node.replica.service);
  if (Status === 'created') return { node, what: 'has not been started', isBlocked: true };
  if (Status === 'restarting')
    return { node, what: `keeps exiting with code ${ExitCode} and being restarted` };
  if (Status === 'exited' || Status === 'dead') {
    if ((isJob || node.mayFinish) && ExitCode === 0) return null;
    const hint = ExitCode === 0 ? jobHint(node.replica) : '';
    const cause = OOMKilled ? ', out of memory' : '';
    return { node, what: `exited with code ${ExitCode}${cause} during startup${hint}`, isFatal: true };
  }
  if (isJob) return { node, what: 'has not completed' };
  if (!Health?.Status || Health.Status === 'healthy') return null;
  const probe = Health.Log?.at(-1);
  const output = excerptOf(probe?.Output ?? '');
  const last =
    probe === undefined
      ? ''
      : ` (its health check exited with code ${probe.ExitCode}${output && `: ${output}`})`;
  if (Health.Status === 'unhealthy')
    return { node, what: `is unhealthy${last}`, isFatal: true, advice: UNHEALTHY_ADVICE };
  return { node, what: `is not healthy yet${last}` };
}

async function described({ node, what, advice }: Pending): Promise<string> {
  await node.log.catchUp();
  return `service "${node.id}" ${what}; ${node.log.lastLines}${advice === undefined ? '' : `; ${advice}`}`;
}
