import { expect, it } from 'vitest';
import { RareCalls } from './rare-calls.ts';
import { crashAtRareCall } from './recipe-options.ts';

it('lists the calls that are rare, with their mean distance in the runs that reached them', () => {
  const calls = new RareCalls();
  calls.add({}, 100, 1000);
  expect(calls.list()).toEqual([]);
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

function twoSeeds(rareCalls, dependencies = []) {
  const facts = { rareCalls, dependencies, stores: dependencies, replicas: [] };
  return [0, 1].map((round) => crashAtRareCall({ facts, round }));
}

const RENAME = { step: 'rename', everyS: 10, everyOps: 200 };

it('aims at each rare call in turn, within the limits of a seed', () => {
  expect(twoSeeds([RENAME, { step: 'remove', everyS: 60, everyOps: 1200 }])).toMatchObject([
    { nemesisTargets: ['rename'], rate: 20, nemesisIntervalS: 5, timeLimitS: 60, pace: 'brief' },
    { nemesisTargets: ['remove'], rate: 20, nemesisIntervalS: 30, timeLimitS: 250 },
  ]);
});

it('looks for a high threshold and for a slow timer while no rare call is known', () => {
  expect(twoSeeds([])).toMatchObject([
    { rate: 400, timeLimitS: 13 },
    { rate: 1, timeLimitS: 360 },
  ]);
});

it('aims at the stores behind a service, for at most 1,000 operations', () => {
  expect(twoSeeds([RENAME], ['ledger-1'])[0]).toMatchObject({
    nemesisTargets: ['rename', 'ledger-1'],
    rate: 20,
    timeLimitS: 50,
  });
});

it('kills a store right after the call in the first such seed, and draws the moments of the later ones', () => {
  expect(twoSeeds([RENAME]).map(({ nemesisOptions }) => nemesisOptions)).toEqual([
    { occurrence: 1, callsLater: 1, crash: 'kill' },
    { occurrence: 1 },
  ]);
});
