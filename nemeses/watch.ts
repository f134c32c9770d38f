/** What an operator knows of the world it knows by watches, and they are not to be trusted. */
import { failpointNemesis, type Nemesis } from '../src/index.ts';

const watch: Nemesis = failpointNemesis({
  name: 'watch',
  summary: 'lets the watches of an operator lag, leave out events, or change their order',
  targets: {
    stale: 'events come up to two seconds late',
    dropped: 'half of all events never come',
    reordered: 'later events come first',
  },
});

export default watch;
