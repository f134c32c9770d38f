import { expect, it } from 'vitest';
import { utf8Of } from '../../../src/index.ts';
import { assignOffset, encodeBatch, NO_PRODUCER } from '../batch.ts';
import { StateLog } from './state-log.ts';

it('waits for the next turn if a truncation has left the log short of the high watermark', () => {
  const batch = encodeBatch({ kind: 'data', producer: NO_PRODUCER, sequence: 0, timeMs: 0 }, [
    { key: utf8Of('a'), value: Uint8Array.of(1) },
  ]);
  assignOffset(batch, { baseOffset: 0, epoch: 1 });
  let stored: Uint8Array = new Uint8Array(0);
  const log = {
    start: 0,
    purgeCount: 0,
    hasPurged: () => false,
    read: (_from, _limits, done) => done(stored),
  };
  const replica = { log, committed: 1, leader: { knowsHighWatermark: true, epochStartOffset: 0 } };
  const keys: string[] = [];
  const state = new StateLog(replica as never, { clear() {}, set: ({ key }) => keys.push(key) });
  state.endTurn();
  expect([state.isReady, keys]).toEqual([false, []]);
  stored = batch;
  state.endTurn();
  expect([state.isReady, keys]).toEqual([true, ['a']]);
});
