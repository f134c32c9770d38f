/** The API server of Kubernetes as an operator has it on a bad day; all others still reach it. */
import { failpointNemesis, type Nemesis } from '../src/index.ts';

const api: Nemesis = failpointNemesis({
  name: 'api',
  summary: 'lets the calls of an operator go unanswered, or end in conflicts',
  targets: {
    unreachable: 'no call arrives',
    conflicts: 'most changes are refused, as if somebody else had been faster',
    'lost-replies': 'changes are made, and half of their answers are lost',
  },
});

export default api;
