import { expect, it } from 'vitest';
import crashPoint from '../../../nemeses/crash-point.ts';
import { KeyedRandom } from '../../core/random.ts';
import { RareCalls } from './rare-calls.ts';
import { briefSeed } from './short-seeds.ts';

it('lists the calls that are rare, with their mean distance over all runs', () => {
  const calls = new RareCalls();
  calls.add({ rename: 300 }, 300, 10_000);
  calls.add({ rename: 500, remove: 2 }, 500, 30_000);
  expect(calls.list()).toEqual([{ step: 'remove', everyS: 20, everyOps: 400 }]);
});

function seedsWith({ kind = 'single', input = {}, rareCalls }) {
  const seed = { strategy: 'brief', isEarly: false, isLoadOpen: true, clientNodes: [], input, rareCalls };
  const shape = { kind, links: [], neededNodes: [] };
  return Array.from({ length: 10 }, (_, turn) =>
    briefSeed({ ...seed, shape, turn, random: new KeyedRandom(turn, 'test').at(0) }, [crashPoint]),
  ).filter(({ nemesisTargets }) => nemesisTargets.length > 0);
}

const RENAME = { step: 'rename', everyS: 10, everyOps: 200 };

it('aims one brief seed in five at each rare call in turn, within the limits of a seed', () => {
  const rareCalls = [RENAME, { step: 'remove', everyS: 60, everyOps: 1200 }];
  expect(seedsWith({ rareCalls })).toMatchObject([
    { nemesisTargets: ['rename'], rate: 20, nemesisIntervalS: 5, timeLimitS: 60, pace: 'brief' },
    { nemesisTargets: ['remove'], rate: 20, nemesisIntervalS: 30, timeLimitS: 100 },
  ]);
});

it.each([
  ['no call is rare', { rareCalls: [] }],
  ['the calls may be those of a database', { rareCalls: [RENAME], kind: 'services' }],
  ['the user has aimed the faults', { rareCalls: [RENAME], input: { nemesisTargets: ['write'] } }],
])('aims no seed if %s', (_, circumstances) => {
  expect(seedsWith(circumstances)).toEqual([]);
});
