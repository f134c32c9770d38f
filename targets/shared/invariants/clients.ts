/** What every client of a bundled target promises, whatever its workload. */
import { type InvariantMonitor, isDefinite, type ObservedCluster } from '../../../src/index.ts';

export interface ClientRuleOptions {
  /** The functions whose client sends one request and leaves the timeout to its caller. */
  readonly untimed?: readonly string[];
}

export function clientRules<P>(
  cluster: ObservedCluster<P>,
  { untimed = [] }: ClientRuleOptions = {},
): InvariantMonitor<P> {
  const fail = (invariant: string, message: string) => cluster.fail({ invariant, message });
  return {
    afterClientTurn({ id, operation, timerCount, isClosed }) {
      if (isClosed) {
        if (timerCount > 0)
          fail('client-cleanup', `client ${id} is closed, but has not cancelled its timers`);
      } else if (operation !== null && timerCount === 0 && !untimed.includes(operation.f))
        fail(
          'client-progress',
          `client ${id} has no timeout for its pending "${operation.f}", so a lost message would stall it`,
        );
    },
    onCompletion(client, operation, { type, error }) {
      if (client.isClosed || client.operation !== operation)
        fail(
          'client-completion',
          `client ${client.id} completed its "${operation.f}" after that operation had ended`,
        );
      // It would be recorded as indeterminate, and no checker could notice if it had an effect.
      if (type === 'fail' && !isDefinite(error))
        fail(
          'client-completion',
          `client ${client.id} reported its "${operation.f}" as failed, but the error ${error} leaves the outcome unknown`,
        );
    },
  };
}
