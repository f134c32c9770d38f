import { expect, it } from 'vitest';
import { Follower } from './follower.ts';

it('confirms no heartbeat round when it rejects an append of an earlier term', () => {
  const sent = [];
  const log = { lastIndexWithin: () => 0, termAt: () => 0 };
  const follower = new Follower({ term: 8, log, sendWhenDurable: (_, reply) => sent.push(reply) }, {});
  follower.onAppend('n3', { kind: 'append', term: 7, prevIndex: 5, prevTerm: 7, round: 12, entries: [] });
  expect(sent).toMatchObject([{ kind: 'append-reply', term: 8, ok: false, round: 0 }]);
});
