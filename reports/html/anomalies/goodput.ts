/** A query that was shed without any load is wrong by itself. The other anomalies are about totals. */
import type { AnomalyView } from '../explained.ts';
import { typeHeadline } from '../headlines.ts';

const view: AnomalyView = {
  checkers: ['goodput'],
  explain: ({ anomaly: { type, ops } }) => ({
    headline: typeHeadline(type),
    pictures: [],
    wrongOps: type === 'turned-away-without-need' ? ops : [],
  }),
};
export default view;
