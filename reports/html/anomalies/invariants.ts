/** An invariant is named after what should hold, so its name alone would say the opposite. */
import type { AnomalyView } from '../explained.ts';

const view: AnomalyView = {
  checkers: ['invariants'],
  explain: ({ anomaly }) => ({ headline: `Invariant violated: ${anomaly.type}`, pictures: [] }),
};

export default view;
