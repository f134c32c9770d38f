/** The limits on the start of a real node. They only catch hangs, so they allow for a busy machine. */
import type { ClusterSpec } from '../deployment.ts';

export const REAL_START_TIMEOUT_S = 60;

/** `--start-timeout` if it is given, or else the limit that the target declares, or else the default. */
export function startLimitS(
  { startTimeoutS }: Pick<ClusterSpec, 'startTimeoutS'>,
  declaredS?: number,
): number {
  return startTimeoutS ?? declaredS ?? REAL_START_TIMEOUT_S;
}
