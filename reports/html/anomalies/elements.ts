/** Lost, stale and duplicated elements of sets and queues. */

import { describeLists, elementOf, elementTables } from '../element-tables.ts';
import type { AnomalyView } from '../explained.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  lost: 'Lost write: an acknowledged element is missing',
  stale: 'Stale read: an existing element is missing',
  unexpected: 'Unexpected element: it was never added',
  duplicated: 'Duplicate element',
  overtaken: 'FIFO order violated',
};

const view: AnomalyView = {
  checkers: ['set', 'set-full', 'total-queue', 'queue'],
  explain(evidence) {
    const { anomaly, check, history } = evidence;
    const field = check.checker.startsWith('set') ? 'element' : 'value';
    const element = elementOf(anomaly, field);
    const headline = HEADLINES[anomaly.type] ?? 'Elements added and removed do not match';
    if (element === undefined) return { headline, pictures: [] };
    return {
      headline,
      pictures: elementTables(evidence, field),
      told: describeLists(history, anomaly.ops, element),
    };
  },
};
export default view;
