/**
 * Jepsen's `bank` test: transfers move money between accounts, so every read of all accounts must show the
 * same total. A wrong total means that the read saw half a transfer (read skew) or that one transfer
 * overwrote another (lost update). The invariant holds under snapshot isolation and stronger models.
 *
 * The total comes from the `total` option, or else from the first read. The accounts come from the `accounts`
 * option, or else from the first read and the transfers invoked so far.
 */
import {
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
} from '../../src/index.ts';
import { clientFs, eachClientOp } from '../lib/client-ops.ts';
import { nothingExamined, unknownResult, validResult, withSkippedResponses } from '../lib/findings.ts';
import { FLAG, NAMES, NUMBER, optional, parseOptions } from '../lib/options.ts';
import { ANOMALY_TRAITS, type BankOptions, ReadChecker } from './read-checker.ts';

const NAME = 'bank';

export type { BankOptions };

export function bank(options: BankOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(bank, options),
    check: (history) => check(history, options),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'transfers between accounts preserve the total balance in every read',
  anomalies: {
    'wrong-total':
      'The balances of a read do not sum to the total: it saw a partial transfer, or money was lost.',
    'negative-balance': 'A read shows an account that was overdrawn.',
    'missing-account': 'A read is missing an account or its balance.',
    'unexpected-account': 'A read shows an account that does not exist.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      total: optional(NUMBER),
      accounts: optional(NAMES),
      negativeBalances: optional(FLAG, false),
    });
    return bank(parsed);
  },
  suggest(history) {
    const fs = clientFs(history);
    return fs.size === 2 && fs.has('transfer') && fs.has('read') ? {} : undefined;
  },
};
export default plugin;

function check(history: History, options: BankOptions): CheckResult {
  const checker = new ReadChecker(history, options);
  let inputError: string | undefined;
  eachClientOp(history, (op) => {
    inputError ??= checker.prepare(op);
  });
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  let malformedRead: string | undefined;
  eachClientOp(history, (op) => {
    const problem = checker.check(op);
    malformedRead ??= problem;
  });
  return withSkippedResponses(conclusion(checker), malformedRead);
}

function conclusion(checker: ReadChecker): CheckResult {
  if (checker.reads === 0)
    return nothingExamined(NAME, 'reads', 'no read succeeded, so there is nothing to check');
  const { findings, stats } = checker;
  const examined: Examined = {
    count: checker.comparedReads,
    unit: 'reads',
    ifNone: 'only the read that sets the total succeeded; name the total with --checker-option total=N',
  };
  if (findings.count > 0)
    return findings.result({ checker: NAME, scope: checker.summary(), stats, examined });
  const summary = `${checker.summary()}: the total is the same in all of them`;
  return validResult({ checker: NAME, summary, stats, examined });
}
