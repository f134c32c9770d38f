import { expect, it } from 'vitest';
import { SimWorld } from '../../sim/world.ts';
import { SimDisk } from './sim-disk.ts';

function start(call) {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const machine = world.machine('n1');
  const process = world.spawn(machine);
  const host = {
    live: () => true,
    nowNs: () => world.nowNs,
    later: (delayNs, fn) => world.callLater(process, delayNs, fn),
    crash() {},
  };
  const disk = new SimDisk(machine.storage, host, { random: machine.random, conditions: world.conditions });
  machine.storage.errors = { call, errorRatio: 1, aftermath: 'keep' };
  const results = [];
  const run = () => {
    while (world.step());
    return results.splice(0);
  };
  return { disk, storage: machine.storage, done: (error) => results.push(error), run };
}

it('a failed sync fails all of its group, and the retry succeeds without the data', () => {
  const { disk, storage, done, run } = start('fsync');
  disk.append('f', new Uint8Array(0));
  disk.sync('f', done);
  disk.append('f', Uint8Array.of(1, 2));
  disk.sync('f', done);
  disk.sync('f', done);
  expect(run()).toEqual([null, 'EIO', 'EIO']);
  disk.sync('f', done);
  expect([run(), [...storage.file('f').content()]]).toEqual([[null], [1, 2]]);
  expect([storage.evict(), [...storage.file('f').content()]]).toEqual([2, [0, 0]]);
});

it('a failed write changes nothing', () => {
  const { disk, storage, done, run } = start('write');
  disk.append('f', Uint8Array.of(1), done);
  expect([run(), storage.file('f').size]).toEqual([['EIO'], 0]);
});
