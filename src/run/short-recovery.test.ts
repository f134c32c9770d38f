import { expect, it } from 'vitest';
import { cycle } from '../core/generators/cycle.ts';
import { play } from '../core/generators/play.ts';
import { nemesis as onNemesis } from '../core/generators/routing.ts';
import { sleep } from '../core/generators/sleep.ts';
import { stagger } from '../core/generators/stagger.ts';
import { mainPhase } from './main-phase.ts';
import { ShortRecovery } from './short-recovery.ts';

const S = 1e9;
/** The first of these seeds may end its pause early, and the second never does. */
const [THRIFTY, PATIENT] = [0, 1];

/** One second of faults, and a recovery period of ten. Returns the seconds in which operations start. */
function secondsWithLoad({ fails = () => false, eventsPerS = 0, seed = THRIFTY, idleKills = 0 }) {
  let [nowNs, kills] = [0, 0];
  const kill = {
    name: 'kill',
    needs: [],
    faults: [{ begin: 'kill', end: 'start' }],
    invoke: () => ({ count: kills++ < 2 * idleKills ? 0 : 1, evidence: {} }),
  };
  const scenario = { seed, nodes: 2, concurrency: 2, rate: 100, recoveryS: 10 };
  const short = new ShortRecovery(scenario, () => 1000 + (eventsPerS * nowNs) / S);
  const phase = mainPhase({
    load: stagger(S / 100, cycle([{ f: 'read' }, { f: 'write' }])),
    loadNs: 11 * S,
    faults: onNemesis([{ f: 'kill' }, sleep(S), { f: 'start' }]),
    recoveryNs: 10 * S,
    waitsForHeals: true,
    short,
    required: [kill],
    makeUpFault: () => [{ f: 'kill' }, sleep(S), { f: 'start' }],
  });
  const clocked = (inner) => ({
    op(context) {
      nowNs = context.timeNs;
      const next = inner.op(context);
      return Array.isArray(next) ? [next[0], clocked(next[1])] : next;
    },
    update: (context, event) => clocked(inner.update(context, event)),
  });
  const end = ({ f }, { node, timeNs }) => ({
    ...(fails({ f, node, atS: timeNs / S }) ? { type: 'fail', error: 'unavailable' } : { type: 'ok' }),
    latencyNs: 1000,
  });
  const starts = [...play(clocked(phase), { nemeses: [kill], end })].filter(({ type }) => type === 'invoke');
  return [[...new Set(starts.map(({ timeNs }) => Math.floor(timeNs / S)))], short.endedAtNs !== undefined];
}

const upTo = (last) => Array.from({ length: last + 1 }, (_, i) => i);

it.each([
  ['a quiet system is asked again at the end of the period', {}, [0, 1, 11]],
  ['a busy system is asked again soon', { eventsPerS: 1000 }, [0, 1]],
  ['some seeds wait for a busy system too', { eventsPerS: 1000, seed: PATIENT }, [0, 1, 11]],
  ['a slow node is awaited', { fails: ({ node, atS }) => node === 'n2' && atS < 3.2 }, [0, 1, 2, 3, 11]],
  [
    'a slow function is awaited',
    { fails: ({ f, atS }) => f === 'write' && atS > 1 && atS < 2.2 },
    [0, 1, 2, 11],
  ],
  ['a make-up fault follows at once', { idleKills: 1 }, [0, 1, 2, 12]],
  [
    'an outage after the pause is watched for a whole period',
    { fails: ({ atS }) => atS > 5 },
    [0, 1, ...upTo(20).slice(11)],
  ],
])('%s', (_, system, seconds) => {
  expect(secondsWithLoad(system)).toEqual([seconds, true]);
});

it('a node that does not recover gets the whole period', () => {
  expect(secondsWithLoad({ fails: ({ node, atS }) => node === 'n2' && atS > 1 })).toEqual([upTo(10), false]);
});

it('one of four consecutive seeds waits for a busy system', () => {
  const ends = [4, 5, 6, 7].map((seed) => secondsWithLoad({ eventsPerS: 1000, seed })[0].at(-1));
  expect(ends.sort()).toEqual([1, 1, 1, 11]);
});
