/**
 * Checks Kafka-style partitioned logs, like Jepsen's `kafka` workload. Each key is a separate log. Producers
 * append messages and receive their offsets; consumers poll them in order. Values are unique per key, so
 * every polled message identifies its send.
 *
 * Operations: `send`, `poll` and `txn` take a list of micro-operations (see `micro-ops.ts`), which `txn` runs
 * as one transaction. `assign` and `subscribe` take a list of keys, or {keys, seek: "beginning"}. Others,
 * such as `crash`, are ignored. A number and its string form are the same key.
 *
 * Offsets give the order of a log; the rest is arithmetic on positions. Differences from Jepsen: messages
 * that were never sent are reported; a skip counts only if the skipped message was certainly committed;
 * subscribed consumers are exempted individually; and `lost-write` and `unseen` are reported only if no
 * indeterminate poll can explain them (see `losses.ts`). G0 is not checked, because these systems interleave
 * the writes of transactions; cycles use read dependencies only (see `cycles.ts`).
 */

import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  lastHealMs,
  NS_PER_MS,
  warning,
  withExamined,
  withWarnings,
} from '../../src/index.ts';
import { unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, optional, parseOptions, someOf } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { checkCycles } from './cycles.ts';
import { Explainer } from './explainer.ts';
import { Finder } from './finder.ts';
import { ANOMALY_TRAITS, LogFindings } from './log-findings.ts';
import { checkLosses } from './losses.ts';
import { checkOffsets } from './offsets.ts';
import { checkPollOrder } from './poll-order.ts';
import { Positions } from './positions.ts';
import { isMalformed, readLog } from './read-log.ts';
import { checkReads } from './reads.ts';
import { checkSendOrder } from './send-order.ts';
import type { Subject } from './subject.ts';
import { isOfLogs } from './suggestion.ts';

/** The anomaly types that the checker reports, each with a one-line explanation. */
const ANOMALIES: Readonly<Record<string, string>> = {
  'inconsistent-offsets': 'Two messages have the same offset of a key.',
  duplicate: 'A message that was sent once appears at two offsets.',
  G1a: 'A poll shows a message whose send failed.',
  'precommitted-read': 'A transaction polled a message that it had sent itself.',
  'unwritten-message': 'A poll shows a message that had not been sent.',
  'lost-write': 'A committed message was never polled, although later messages of its key were.',
  unseen: 'A message was acknowledged, and a consumer that polled to the end never saw it.',
  'poll-skip': 'A consumer skipped a message between two operations.',
  'nonmonotonic-poll': 'A consumer moved backwards in the log between two operations.',
  'int-poll-skip': 'A consumer skipped a message within an operation.',
  'int-nonmonotonic-poll': 'A consumer moved backwards in the log within an operation.',
  'nonmonotonic-send': 'A message precedes one that its producer had sent in an earlier operation.',
  'int-nonmonotonic-send': 'A message precedes one that its producer had sent earlier in the same operation.',
  'int-send-skip': 'Messages of other operations lie between two messages of one operation.',
  G1c: 'A cycle of write-read dependencies: transactions polled messages from each other.',
  'G1c-process': 'A cycle of write-read dependencies and process order.',
  'G1c-realtime': 'A cycle of write-read dependencies and real-time order.',
};

const NAME = 'log';
const ALLOWED: readonly string[] = ['int-send-skip'];
const ALLOW_NOTHING = 'none';

/** Options of `log`. */
export interface LogOptions {
  /**
   * Anomaly types to tolerate. Default: `int-send-skip`, plus `poll-skip` and `nonmonotonic-poll` for
   * subscribed consumers. `none` on its own tolerates nothing.
   */
  readonly allow?: readonly string[];
  /**
   * A successful poll commits its consumer group's offsets. A subscribed consumer may then skip messages that
   * others consumed, but must not receive its own again.
   */
  readonly pollsCommit?: boolean;
  /** Messages whose fate no poll shows give a warning instead of an unknown verdict. */
  readonly allowUnpolled?: boolean;
}

export function log(options: LogOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost-write', 'unseen'],
    ...configurable(log, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) =>
      check(history, context, options, skipped),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'partitioned logs lose, duplicate and reorder no messages, and consumers see only committed ones',
  anomalies: ANOMALIES,
  create(options) {
    const parsed = parseOptions(NAME, options, {
      allow: optional(
        someOf([...Object.keys(ANOMALIES), ALLOW_NOTHING], `names of its anomalies, or ${ALLOW_NOTHING}`),
      ),
      pollsCommit: optional(FLAG, false),
      allowUnpolled: optional(FLAG),
    });
    return log(parsed);
  },
  suggest: (history) => (isOfLogs(history) ? {} : undefined),
};
export default plugin;

function check(
  history: History,
  context: CheckContext,
  { allow, pollsCommit = false, allowUnpolled = false }: LogOptions,
  skipped: Skipped,
): CheckResult {
  const table = readLog(history);
  if (typeof table === 'string') return unknownResult(NAME, table);
  const allowed = new Set(allow ?? ALLOWED);
  const findings = new LogFindings((type) => allowed.has(type));
  const positions = new Positions(table);
  const subject: Subject = {
    history,
    table,
    positions,
    findings,
    finder: new Finder(table, positions),
    explainer: new Explainer(history, table),
    realtime: context.realtime !== false,
    healedNs: NS_PER_MS * lastHealMs(context.faults),
  };
  checkOffsets(subject);
  checkReads(subject);
  checkPollOrder(subject, { subscribersMayJump: allow === undefined, pollsCommit, skipped });
  checkSendOrder(subject);
  // A malformed poll may have returned any message.
  const unsure = skipped.hasFunction('poll') || skipped.hasFunction('txn') ? 0 : checkLosses(subject);
  checkCycles(subject, context);
  return conclusion(subject, unsure, allowUnpolled);
}

function conclusion(
  { table, positions, findings }: Subject,
  unsure: number,
  allowUnpolled: boolean,
): CheckResult {
  const { messages } = table;
  let acknowledged = 0;
  let polled = 0;
  for (let message = 0; message < messages.count; message++) {
    const writer = table.writerOf(message);
    if (writer >= 0 && table.outcome(writer) === 'ok') acknowledged++;
    polled += positions.wasPolled[message]!;
  }
  const stats = {
    keys: messages.keys.length,
    acknowledged,
    polled,
    polls: table.polls.count,
    unsure,
    allowed: findings.allowedCounts(),
  };
  const sent = `${counted(acknowledged, 'message')} acknowledged in ${counted(messages.keys.length, 'key')}`;
  const scope = `${sent}, ${polled} polled`;
  const examined: Examined = {
    count: polled,
    unit: 'polled messages',
    ifNone: 'no message was polled, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  if (unsure > 0) {
    const unpolled = warning('unpolled-messages', { count: unsure });
    if (!allowUnpolled) return withExamined({ ...unknownResult(NAME, unpolled.message), stats }, examined);
    const summary = `${scope}: no poll shows a message to be lost, duplicated or out of order`;
    return withWarnings(validResult({ checker: NAME, summary, stats, examined }), [unpolled]);
  }
  return validResult({
    checker: NAME,
    summary: `${scope}: none lost, duplicated or out of order`,
    stats,
    examined,
  });
}
