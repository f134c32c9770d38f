/** A returning follower, when retention has dropped records or a background flush has lost them. */
import { expect, it } from 'vitest';
import { SmallLog } from '../storage/testing/small-log.ts';
import { Follower } from './follower.ts';
import { Leader } from './leader.ts';

/** A replica with twenty records of epoch 1 and twenty of epoch 2. */
function replicaOf(flush = 'before-ack') {
  const small = new SmallLog();
  for (let i = 0; i < 40; i++) {
    small.write(`value ${i}`, { epoch: i < 20 ? 1 : 2 });
    small.machine.settle();
  }
  const sent = [];
  const replica = {
    env: { monotonic: () => 0, random: { int: () => 0 }, log() {} },
    log: small.log,
    settings: { flush },
    state: { partition: 1, epoch: 3, leader: 1 },
    committed: 40,
    wake() {},
    send: (_to, message) => sent.push(message),
    ownRegistration: () => 1,
    invariantViolated: (reason) => expect.fail(reason),
  };
  return { ...small, replica, sent };
}

const follow = (end, lastEpoch) => ({ stream: 1, registration: 1, end, lastEpoch, synced: end });

it('a leader accepts an empty log at any offset that it has', () => {
  const { log, replica, sent } = replicaOf();
  log.dropBefore(10);
  new Leader(replica).onFollow(2, follow(15, 0));
  expect(sent).toMatchObject([{ kind: 'append', from: 15 }]);
});

it('a leader restarts a follower whose last epoch it has dropped', () => {
  const { log, replica, sent } = replicaOf();
  log.dropBefore(30);
  new Leader(replica).onFollow(2, follow(35, 1));
  expect(sent).toMatchObject([{ kind: 'restart', start: log.start }]);
});

it('a leader restarts a follower that retention has overtaken', () => {
  const { log, replica, sent } = replicaOf();
  const leader = new Leader(replica);
  leader.onFollow(2, follow(1, 1));
  log.dropBefore(30);
  leader.endTurn();
  expect(sent.at(-1)).toMatchObject({ kind: 'restart', start: log.start });
});

it('a restarted follower reports its new start as durable only once it is', () => {
  const { machine, log, replica, sent } = replicaOf();
  const follower = new Follower(replica);
  follower.onRestart({ epoch: 3, stream: 1, start: 100 });
  expect(sent.at(-1)).toMatchObject({ kind: 'follow', end: 100, synced: 40 });
  log.flush();
  machine.settle();
  follower.endTurn();
  expect(sent.at(-1)).toMatchObject({ kind: 'append-ack', synced: 100 });
});

it('a follower gives up committed records that its leader has lost, but only with background flushing', () => {
  const diverged = { epoch: 3, stream: 1, lastEpoch: 2, end: 30 };
  const { log, replica } = replicaOf('background');
  new Follower(replica).onDiverged(diverged);
  expect([log.end, replica.committed]).toEqual([30, 30]);
  expect(() => new Follower(replicaOf().replica).onDiverged(diverged)).toThrow('40 was committed');
});

it('a follower tells its leader when its broker has registered again', () => {
  const { replica, sent } = replicaOf();
  const follower = new Follower(replica);
  follower.tick();
  replica.ownRegistration = () => 3;
  follower.tick();
  follower.tick();
  expect(sent).toMatchObject([1, 3].map((registration) => ({ kind: 'follow', registration })));
});
