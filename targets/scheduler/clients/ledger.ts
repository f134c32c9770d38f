/** Reads the whole ledger, for the workloads that check every job. */
import type { Completion, Env } from '../../../src/index.ts';
import type { RpcClient } from '../client/rpc-client.ts';
import type { QueryResult } from '../rules/queries.ts';
import { settingsOf } from '../settings.ts';

export type Ledger = Extract<QueryResult, { kind: 'ledger' }>;

/**
 * The read does not succeed once the ledger has reached a retention limit: the jobs that it has dropped would
 * look lost.
 */
export function readLedger(
  { env, rpc }: { readonly env: Pick<Env<never>, 'settings'>; readonly rpc: RpcClient },
  valueOfLedger: (ledger: Ledger) => unknown,
  done: (completion: Completion) => void,
): void {
  const { retainedJobs, retainedLedgerEntries } = settingsOf(env);
  rpc.query({ kind: 'ledger' }, (result) => {
    if (result?.kind !== 'ledger') done({ type: 'fail', error: 'unavailable' });
    else if (result.entries.length >= retainedLedgerEntries)
      done({ type: 'info', error: 'ledger-exceeds-retainedLedgerEntries' });
    else if (result.jobs.length - result.open >= retainedJobs)
      done({ type: 'info', error: 'ledger-exceeds-retainedJobs' });
    else done({ type: 'ok', value: valueOfLedger(result) });
  });
}
