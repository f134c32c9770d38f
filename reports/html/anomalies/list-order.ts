/** Reads of a list that disagree on its order. Each read is reduced to the elements in question. */
import type { AnomalyView } from '../explained.ts';
import { valueText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { occurrences, presenceText, replicaResult } from '../operations.ts';
import { type Mark, witnessScene } from '../swimlanes/scene.ts';

const view: AnomalyView = {
  checkers: ['list-order'],
  explain({ anomaly, history }) {
    const { element, elements } = (anomaly.detail ?? {}) as { element?: unknown; elements?: unknown[] };
    if (element === undefined && elements === undefined) return null;
    const marks = anomaly.ops.map((op): Mark => {
      const list = [replicaResult(history, op).value].flat();
      if (elements === undefined) return { op, tone: 'wrong', text: `read → ${presenceText(list, element)}` };
      const order = list.filter((item) => occurrences(elements, item) > 0).map((item) => valueText(item));
      return { op, tone: 'disputed', text: `read → ${order.join(' before ')}` };
    });
    return { headline: typeHeadline(anomaly.type), pictures: [], scene: witnessScene(anomaly.ops, marks) };
  },
};
export default view;
