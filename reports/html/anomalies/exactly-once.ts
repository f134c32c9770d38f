/** Lost, duplicated and unexpected effects: every attempt of the request, and its entries in the ledger. */
import type { Anomaly, History } from '../../../src/index.ts';
import { TYPE } from '../../../src/index.ts';
import { describeLists, elementOf, invokedText, positionsOf, responseOf } from '../element-tables.ts';
import type { AnomalyView } from '../explained.ts';
import { countText, valueText } from '../format.ts';
import { type Cell, cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'lost-effect': 'Lost effect of an acknowledged request',
  'duplicated-effect': 'Duplicate effect of one request',
  'aborted-effect': 'A failed request took effect',
  'unexpected-effect': 'Unexpected effect without a request',
  'stale-effect': 'Stale effect: accepted from a former lock holder',
};
const NEAR = 2;

const view: AnomalyView = {
  checkers: ['exactly-once'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? 'Exactly-once violated';
    const id = elementOf(anomaly, 'id');
    if (id === undefined) return { headline, pictures: [] };
    const pictures = [attempts(anomaly, history, id), ...ledgers(anomaly, history, id)];
    return { headline, pictures, told: describeLists(history, anomaly.ops, id) };
  },
};
export default view;

/** Every attempt of the request; a client retries when it gets no response. */
function attempts({ key }: Anomaly, history: History, id: unknown): Picture {
  const text = JSON.stringify(id);
  const rows: Cell[][] = [];
  const submit = history.fs.indexOf('submit');
  const { f, type } = history.columns();
  for (let i = 0; i < history.length; i++) {
    if (f[i] !== submit || type[i] !== TYPE.invoke || history.keyAt(i) !== key) continue;
    if (JSON.stringify(history.valueAt(i)) !== text) continue;
    const outcome = history.outcomeOf(i);
    const said = { ok: 'acknowledged', fail: 'failed', info: 'indeterminate' }[outcome];
    rows.push([cell(`process ${history.processAt(i)}`), cell(invokedText(history, i)), cell(said)]);
  }
  if (rows.length === 0) rows.push([cell('nobody', 'wrong'), cell(''), cell('')]);
  return table({ title: `Submissions of ${valueText(id)}`, columns: ['client', 'at', 'outcome'], rows });
}

/** The neighbours of each ledger entry with the id, or the end of the ledger if it is missing. */
function ledgers({ ops }: Anomaly, history: History, id: unknown): Picture[] {
  return ops.flatMap((op) => {
    const list = responseOf(history, op);
    if (!Array.isArray(list)) return [];
    const places = positionsOf(list, id);
    const near = (place: number) => list.slice(Math.max(0, place - NEAR), place + NEAR + 1);
    const rows = places.map((place) => [
      cell(countText(place)),
      cell(valueText(list[place]), places.length > 1 ? 'wrong' : 'plain'),
      cell(
        near(place)
          .map((item) => valueText(item))
          .join(' '),
        'faint',
      ),
    ]);
    const end = list.slice(-2 * NEAR - 1).map((item) => valueText(item));
    const missing = [
      cell('nowhere', 'wrong'),
      cell(`${valueText(id)} is missing`, 'wrong'),
      cell(`… ${end.join(' ')}`, 'faint'),
    ];
    return table({
      title: `The ${countText(list.length)} effects that were read at ${invokedText(history, op)}`,
      columns: ['index', 'effect', 'neighbours'],
      rows: rows.length > 0 ? rows : [missing],
    });
  });
}
