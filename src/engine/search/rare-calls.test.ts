import { expect, it } from 'vitest';
import crashPoint from '../../../nemeses/crash-point.ts';
import { KeyedRandom } from '../../core/random.ts';
import { RareCalls } from './rare-calls.ts';
import { briefSeed } from './short-seeds.ts';

it('lists the calls that are rare, with their mean distance in the runs that reached them', () => {
  const calls = new RareCalls();
  calls.add({}, 100, 1000);
  expect(calls.list()).toBeUndefined();
  calls.add({ write: 300, rename: 300 }, 300, 10_000);
  expect(calls.list()).toEqual([]);
  calls.add({ rename: 500, remove: 2 }, 500, 30_000);
  expect(calls.list()).toEqual([{ step: 'remove', everyS: 15, everyOps: 250 }]);
});

it('lengthens the distance after a run that should have reached the call, but not after a short one', () => {
  const calls = new RareCalls();
  calls.add({ write: 100, rename: 1 }, 100, 10_000);
  calls.add({ write: 50 }, 50, 60_000);
  calls.add({ write: 600 }, 600, 60_000);
  expect(calls.list()).toEqual([{ step: 'rename', everyS: 70, everyOps: 700 }]);
});

function seedsWith({ kind = 'single', input = {}, rareCalls, neededNodes = [], length = 10 }) {
  const seed = { strategy: 'brief', isEarly: false, isLoadOpen: true, clientNodes: [], input, rareCalls };
  const shape = { kind, links: [], neededNodes };
  return Array.from({ length }, (_, turn) =>
    briefSeed({ ...seed, shape, turn, random: new KeyedRandom(turn, 'test').at(0) }, [crashPoint]),
  ).filter(({ nemesisTargets }) => nemesisTargets.length > 0);
}

const RENAME = { step: 'rename', everyS: 10, everyOps: 200 };

it('aims one brief seed in five at each rare call in turn, within the limits of a seed', () => {
  const rareCalls = [RENAME, { step: 'remove', everyS: 60, everyOps: 1200 }];
  expect(seedsWith({ rareCalls })).toMatchObject([
    { nemesisTargets: ['rename'], rate: 20, nemesisIntervalS: 5, timeLimitS: 60, pace: 'brief' },
    { nemesisTargets: ['remove'], rate: 20, nemesisIntervalS: 30, timeLimitS: 250 },
  ]);
});

it('looks once for a slow timer and once for a high threshold while no rare call is known', () => {
  expect(seedsWith({ rareCalls: [], length: 50 })).toMatchObject([
    { rate: 1, timeLimitS: 360 },
    { rate: 400, timeLimitS: 13 },
  ]);
});

it('aims at the stores of a system of services, and only at the calls that 1,000 operations reach', () => {
  const rareCalls = [{ step: 'remove', everyS: 60, everyOps: 1200 }, RENAME];
  const seeds = seedsWith({ kind: 'services', neededNodes: ['ledger-1'], rareCalls });
  expect(seeds.filter(({ nemesisOptions }) => nemesisOptions !== undefined)).toMatchObject([
    { nemesisTargets: ['rename', 'ledger-1'], rate: 20, timeLimitS: 50 },
    { nemesisTargets: ['rename', 'ledger-1'], rate: 20, timeLimitS: 50 },
  ]);
});

it('kills a store right after the call in the first such seed, and draws the moments of the later ones', () => {
  const seeds = seedsWith({ kind: 'services', rareCalls: [RENAME] });
  expect(seeds.map(({ nemesisOptions }) => nemesisOptions)).toEqual([
    { 'crash-point.occurrence': 1, 'crash-point.callsLater': 1, 'crash-point.crash': 'kill' },
    { 'crash-point.occurrence': 1 },
  ]);
});

it.each([
  ['the server writes no file', {}],
  ['a system of services has no known rare call', { rareCalls: [], kind: 'services' }],
  ['the system is replicated', { rareCalls: [RENAME], kind: 'replicated' }],
  ['the user has aimed the faults', { rareCalls: [RENAME], input: { nemesisTargets: ['write'] } }],
])('aims no seed if %s', (_, circumstances) => {
  expect(seedsWith(circumstances)).toEqual([]);
});
