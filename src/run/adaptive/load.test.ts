/** The pace of the adaptive load, against mock clients. */
import { expect, it } from 'vitest';
import { playInto } from '../../core/generators/play.ts';
import { clients } from '../../core/generators/routing.ts';
import { ended } from '../../core/generators/testing.ts';
import { History } from '../../core/history/history.ts';
import { KeyedRandom } from '../../core/random.ts';
import { Activity } from './activity.ts';
import { adaptiveLoad } from './load.ts';

it.each([1, 2, 3])('does not flood a muted node while the other clients wait (seed %i)', (seed) => {
  const history = new History();
  const activity = new Activity(history, ['n1', 'n2'], 2);
  activity.endpoints[0].isMuted = true;
  const options = { activity, meanGapNs: 100e6, endNs: 2e9, paceRest: () => ({ f: 'read' }) };
  const load = adaptiveLoad(options, () => ({ f: 'write', value: 1 }), new KeyedRandom(seed, 'load'));
  playInto(history, clients(load), {
    seed,
    end: (_, { node }) => (node === 'n1' ? ended('fail', 1e6) : null),
  });
  // The rate allows about 20 operations. Without a pace, the muted node would get one in each millisecond.
  const invocations = [...history].filter(({ type, f }) => type === 'invoke' && f === 'write');
  expect(invocations.length).toBeGreaterThan(0);
  expect(invocations.length).toBeLessThan(40);
});
