/**
 * Checks online backups. Each must hold one consistent state that includes every update acknowledged before
 * the backup started and none invoked after it finished. A restored system must have exactly that state.
 *
 * `checkers/lib/revisions/operations.ts` defines `write`, `delete` and `backup`, which returns the backed-up
 * state. `restore` returns the system's state after restoring the same process's last backup. Everything
 * after the first restore is invoked belongs to a separate history and is checked only against the backups.
 */

import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { parseOptions } from '../lib/options.ts';
import { KnownChanges } from '../lib/revisions/known-changes.ts';
import { isMalformed, operationsOf } from '../lib/revisions/operations.ts';
import { checkRealTime } from '../lib/revisions/real-time.ts';
import { checkState } from '../lib/revisions/states.ts';
import { counted } from '../lib/wording.ts';
import { checkRestores } from './restores.ts';

const NAME = 'backup';

const ANOMALY_TRAITS: AnomalyTable = {
  'stale-state': TRAITS.inconsistent,
  'wrong-state': TRAITS.inconsistent,
  'wrong-restore': TRAITS.inconsistent,
  'phantom-change': TRAITS.inconsistent,
  'split-history': TRAITS.inconsistent,
  'revision-order': TRAITS.inconsistent,
};

export function backup(): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    check: skippingMalformed(isMalformed, check),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'a backup is a consistent snapshot with every acknowledged write, and can be restored',
  anomalies: {
    'stale-state': 'A backup is missing writes that were acknowledged before it began.',
    'wrong-state': 'A backup holds a state that the store never had.',
    'wrong-restore': 'A restored system differs from its backup.',
    'phantom-change': 'A backup contains a write that failed or had not been invoked.',
    'split-history': 'Two operations disagree on the changes of a revision.',
    'revision-order': 'A change has an earlier revision than one that was seen before it began.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return backup();
  },
  suggest: (history) => (clientFs(history).has('backup') ? {} : undefined),
};
export default plugin;

function check(history: History, { realtime }: CheckContext, skipped: Skipped): CheckResult {
  const operations = operationsOf(history);
  if (typeof operations === 'string') return unknownResult(NAME, operations);
  const changes = new KnownChanges(history, new Findings());
  const inputError = changes.learn(operations);
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  const { states, restores } = operations;
  for (const state of states) checkState(state, changes);
  if (realtime !== false) checkRealTime(operations, changes);
  // A restore cannot be compared with a malformed backup.
  if (!skipped.hasFunction('backup')) checkRestores(history, operations, changes);
  return conclusion(changes, { changes: changes.size, backups: states.length, restores: restores.length });
}

type Stats = Readonly<Record<'changes' | 'backups' | 'restores', number>>;

function conclusion({ findings }: KnownChanges, stats: Stats): CheckResult {
  const { changes, backups, restores } = stats;
  const scope = `${counted(backups, 'backup')} of ${counted(changes, 'change')}, ${counted(restores, 'restore')}`;
  const examined: Examined = {
    count: changes > 0 ? backups : 0,
    unit: 'backups',
    ifNone: `${scope}: there is nothing to check`,
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  return validResult({
    checker: NAME,
    summary: `${scope}: all are complete and consistent`,
    stats,
    examined,
  });
}
