/** What the start of a project on an engine waits for: running and healthy services, and completed jobs. */
import { FaultlineError } from '../../core/errors.ts';
import type { Pending, StartupDriver } from '../project/startup.ts';
import { REAL_CLOCK } from '../server/timeout.ts';
import { excerptOf } from './exec.ts';
import type { ServiceNode } from './service-node.ts';
import { jobHint } from './service-roles.ts';

const POLL_MS = 250;
/** Compose gives up on an unhealthy service, however long faultline would wait. */
const UNHEALTHY_ADVICE =
  'if it is only slow to start, raise `start_period` or `retries` of its health check, not --start-timeout';

interface Unready {
  readonly node: ServiceNode;
  readonly what: string;
  readonly isFatal?: true;
  readonly advice?: string;
  /** It has not been started, because it depends on another service. */
  readonly isBlocked?: true;
}

interface StartupParts extends Pick<StartupDriver, 'onReady'> {
  /** The nodes and the jobs. */
  readonly containers: readonly ServiceNode[];
  /** `docker compose up`, which starts the services in the order of their dependencies. */
  readonly up: Promise<unknown>;
  readonly signal: AbortSignal;
}

/** The driver's errors name the service and quote its log. */
export function engineStartup({ containers, up, signal, onReady }: StartupParts): StartupDriver {
  let outcome: { error?: unknown } | undefined;
  up.then(
    () => {
      outcome = {};
    },
    (error: unknown) => {
      outcome = { error };
    },
  );
  const pending = async (): Promise<Pending | undefined> => {
    if (signal.aborted)
      throw new FaultlineError('start-timeout', 'the run ended before the project was ready');
    // Read before the states, so that they explain a failure of Compose if they can.
    const composed = outcome;
    const unready = (await Promise.all(containers.map(unreadiness))).filter((each) => each !== null);
    const fatal = unready.find(({ isFatal }) => isFatal);
    if (fatal !== undefined) throw new FaultlineError('node-died', await described(fatal));
    if (composed?.error !== undefined) throw composed.error;
    const first = unready.find(({ isBlocked }) => !isBlocked) ?? unready[0];
    if (first !== undefined) return () => described(first);
    return composed === undefined ? () => 'Compose is still starting it' : undefined;
  };
  return {
    nodes: containers,
    clock: REAL_CLOCK,
    pollMs: POLL_MS,
    portPollMs: POLL_MS,
    signal,
    pending,
    onReady,
  };
}

async function unreadiness(node: ServiceNode): Promise<Unready | null> {
  const { Status, ExitCode, Health, OOMKilled } = await node.state();
  if (Status === 'created') return { node, what: 'has not been started', isBlocked: true };
  if (Status === 'restarting')
    return { node, what: `keeps exiting with code ${ExitCode} and being restarted` };
  if (Status === 'exited' || Status === 'dead') {
    if (node.role.mayFinish && ExitCode === 0) return null;
    const hint = ExitCode === 0 ? jobHint(node.replica) : '';
    const cause = OOMKilled ? ', out of memory' : '';
    return { node, what: `exited with code ${ExitCode}${cause} during startup${hint}`, isFatal: true };
  }
  if (node.role.isOneShot) return { node, what: 'has not completed' };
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

async function described({ node, what, advice }: Unready): Promise<string> {
  await node.log.catchUp();
  return `service "${node.id}" ${what}; ${node.log.lastLines}${advice === undefined ? '' : `; ${advice}`}`;
}
