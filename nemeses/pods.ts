/** Pods that are unwell on nodes that are not: an operator must tell them from dead ones. */
import { failpointNemesis, type Nemesis } from '../src/index.ts';

const pods: Nemesis = failpointNemesis({
  name: 'pods',
  summary: 'makes pods slow, or lets them crash again and again',
  targets: {
    slow: 'pods start up to three seconds later, and hear everything late',
    flapping: 'each container is restarted about every two seconds',
  },
});

export default pods;
