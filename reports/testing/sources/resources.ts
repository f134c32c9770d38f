/** The scripted anomalies of resources, some of which random histories rarely have. */
import { EXAMPLES, scripted } from '../../../checkers/resources/testing/examples.ts';
import { historyOf } from '../../../checkers/testing/history.ts';
import type { Source } from './source.ts';

export const RESOURCES: Readonly<Record<string, Source[]>> = {
  resources: EXAMPLES.map(([, , script]) => () => ({ history: historyOf(scripted(script)) })),
};
