/** Explains why a cluster has rejected an object. */
import { BadInputError } from '../../core/errors.ts';
import { ApiError } from './api.ts';

const POD_SECURITY = /violates PodSecurity "([^":]+)[^"]*": (.*)/s;
const ENFORCE = 'pod-security.kubernetes.io/enforce';

/**
 * Returns a `BadInputError` if the cluster has rejected `what`, and otherwise the error itself. `hasAgent` is
 * false for a pod with only the user's containers.
 */
export function asRejection(error: unknown, what: string, hasAgent = true): unknown {
  if (!(error instanceof ApiError) || error.status >= 500) return error;
  const [, level, violations] = POD_SECURITY.exec(error.message) ?? [];
  if (level === undefined)
    return new BadInputError('rejected', `the cluster has rejected ${what}: ${error.message}`, error);
  if (!hasAgent)
    return new BadInputError(
      'pod-security',
      `the Pod Security level "${level}" forbids ${what}, as the manifests define it: ${violations}. ` +
        `The run's namespace is new; --namespace-labels ${ENFORCE}=LEVEL gives it the level of yours`,
      error,
    );
  return new BadInputError(
    'pod-security',
    `the Pod Security level "${level}" forbids ${what}, in which faultline's agent runs as root with added ` +
      `capabilities. If the cluster's rules allow it, pass --namespace-labels ${ENFORCE}=privileged, which ` +
      `applies only to the run's namespace. The cluster said: ${violations}`,
    error,
  );
}
