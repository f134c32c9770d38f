/** What it means when a container exits although no fault has stopped it. */
import type { RestartPolicy } from '../../target/server-target.ts';

export interface ExitRole {
  /** An exit with code 0 is not a crash, because the service may be a one-shot service. */
  readonly mayFinish: boolean;
  /** The user has said that it is one. */
  readonly isOneShot: boolean;
}

interface ContainerExit {
  /** The exit code is 0. */
  readonly isClean: boolean;
  readonly restart: RestartPolicy;
  /** The run has had a fault. It makes no difference to a one-shot service. */
  readonly isAfterFault?: boolean;
}

/** `may-have-given-up`: the service has finished, but may as well be a worker that a fault made give up. */
type ExitOutcome = 'restarts' | 'stays-down' | 'finished' | 'may-have-given-up';

export function exitOutcome(role: ExitRole, { isClean, restart, isAfterFault }: ContainerExit): ExitOutcome {
  if (restart === 'always' || (restart === 'on-failure' && !isClean)) return 'restarts';
  if (!isClean || !role.mayFinish) return 'stays-down';
  return isAfterFault && !role.isOneShot ? 'may-have-given-up' : 'finished';
}
