/**
 * Checks concurrently edited lists: one total order of all elements must agree with every read, even across
 * replicas that have seen different updates (the strong list specification; Attiya, Burckhardt, Gotsman,
 * Morrison, Yang and Zawirski, "Specification and complexity of collaborative text editing", PODC 2016).
 * Which elements a read must contain is checked by `crdt`, not here.
 *
 * `read` returns a list, or {value, replica, seen} as for `crdt`; other operations are ignored. An element
 * has one position in the list, so no read may contain it twice.
 */

import {
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  type Key,
  TRAITS,
} from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { Findings, formatValue, malformed, unknownResult, validResult } from '../lib/findings.ts';
import { type Response, skippingMalformed } from '../lib/malformed-responses.ts';
import { parseOptions } from '../lib/options.ts';
import { parseReplicaRead } from '../lib/replica-read.ts';
import { counted } from '../lib/wording.ts';
import { explainCycle, explainTwice } from './explain.ts';
import { Precedence } from './precedence.ts';

const NAME = 'list-order';

export function listOrder(): Checker {
  return {
    name: NAME,
    anomalyTraits: { 'order-cycle': TRAITS.inconsistent, 'shown-twice': TRAITS.inconsistent },
    curableByWaiting: [],
    check: skippingMalformed(isMalformed, check),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'all reads of a list agree on one order of its elements',
  anomalies: {
    'order-cycle': 'Reads contradict each other: no order of the elements agrees with all of them.',
    'shown-twice': 'A read shows an element at two positions.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return listOrder();
  },
};
export default plugin;

function check(history: History): CheckResult {
  const lists = new Map<Key | undefined, Precedence>();
  const findings = new Findings();
  let reads = 0;
  let inputError: string | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    if (history.fAt(index) !== 'read' || outcome !== 'ok') return;
    const { value } = parseReplicaRead(history.valueAt(completion));
    if (!Array.isArray(value)) {
      inputError ??= malformed({ index, f: 'read' }, `returned ${formatValue(value)}, which is not a list`);
      return;
    }
    reads++;
    const key = history.keyAt(index);
    const list = lists.get(key) ?? new Precedence();
    lists.set(key, list);
    const twice = list.read(value, index);
    if (twice !== undefined)
      findings.add('shown-twice', () => explainTwice(history, { index, element: twice }));
  });
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  for (const [key, list] of lists) {
    const cycle = list.cycle();
    if (cycle !== undefined) findings.add('order-cycle', () => explainCycle(history, key, cycle));
  }
  const elements = [...lists.values()].reduce((sum, { size }) => sum + size, 0);
  const scope = `${counted(reads, 'read')} of ${counted(elements, 'element')}`;
  const stats = { lists: lists.size, reads, elements };
  const examined: Examined = {
    count: reads,
    unit: 'reads',
    ifNone: 'no read succeeded, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  return validResult({ checker: NAME, summary: `${scope}: one order agrees with all`, stats, examined });
}

function isMalformed({ f, value }: Response): boolean {
  return f === 'read' && !Array.isArray(parseReplicaRead(value).value);
}
