/**
 * Checks that every `echo` returns its argument. An echo with no reply is an anomaly too, unless a fault
 * other than a partition explains it: clients can reach every node.
 */
import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  isFaultOfKind,
  TRAITS,
} from '../src/index.ts';
import { clientFs, eachClientOp } from './lib/client-ops.ts';
import { describeOp } from './lib/describe-op.ts';
import { Findings, formatValue, validResult } from './lib/findings.ts';
import { resultSubject, textSide, valueSide, wrongValue } from './lib/mismatch.ts';
import { parseOptions } from './lib/options.ts';
import { counted } from './lib/wording.ts';

const NAME = 'echo';

const ANOMALY_TRAITS: AnomalyTable = {
  'wrong-echo': TRAITS.inconsistent,
  'no-echo': TRAITS.unserved,
};

export function echo(): Checker {
  return { name: NAME, anomalyTraits: ANOMALY_TRAITS, curableByWaiting: ['no-echo'], check };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every echo returns what it was given',
  anomalies: {
    'wrong-echo': 'An echo returned something other than its argument.',
    'no-echo': 'An echo failed or timed out in a run with no faults but partitions.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return echo();
  },
  suggest(history) {
    const fs = clientFs(history);
    return fs.size === 1 && fs.has('echo') ? {} : undefined;
  },
};
export default plugin;

/** Maelstrom's own histories record the whole body of the reply. */
function payloadOf(value: unknown): unknown {
  const isBody = typeof value === 'object' && value !== null && 'echo' in value && 'type' in value;
  return isBody ? value.echo : value;
}

function check(history: History, { faults }: CheckContext): CheckResult {
  const findings = new Findings(ANOMALY_TRAITS);
  let [attempted, echoed] = [0, 0];
  let hasFaults = faults.some((fault) => !isFaultOfKind(fault, 'partition'));
  // A foreign history has nemesis operations, but no fault records.
  for (let i = 0; faults.length === 0 && i < history.length; i++)
    hasFaults ||= !history.isClient(i) && !isFaultOfKind({ f: history.fAt(i) }, 'partition');
  eachClientOp(history, ({ index, completion, outcome }) => {
    if (history.fAt(index) !== 'echo') return;
    attempted++;
    const sent = `${describeOp(history, index)} sent ${formatValue(history.valueAt(index))}`;
    if (outcome === 'ok') {
      const received = payloadOf(history.valueAt(completion));
      if (JSON.stringify(received) === JSON.stringify(history.valueAt(index))) echoed++;
      else
        findings.add('wrong-echo', () => ({
          message: `${sent} and received ${formatValue(received)}`,
          mismatch: wrongValue(resultSubject(history, index), valueSide(history.valueAt(index)), received),
          ops: [index],
        }));
      return;
    }
    const error = completion < 0 ? 'run-ended' : (history.errorAt(completion) ?? outcome);
    if (hasFaults || error === 'run-ended') return;
    findings.add('no-echo', () => ({
      message: `${sent} and received no echo: ${error}`,
      mismatch: {
        subject: resultSubject(history, index),
        expected: valueSide(history.valueAt(index)),
        observed: textSide(`no echo: ${error}`),
      },
      ops: [index],
    }));
  });
  const stats = { attempted, echoed };
  const scope = counted(attempted, 'echo', 'echoes');
  const examined: Examined = {
    count: echoed + findings.count,
    unit: 'echoes',
    ifNone: 'no echo succeeded, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  return validResult({ checker: NAME, summary: `${scope}: ${echoed} returned unchanged`, stats, examined });
}
