import { expect, it } from 'vitest';
import { TRAITS } from './anomaly-traits.ts';
import { inReadingOrder } from './leading-anomaly.ts';

const anomaly = (type, more = {}) => ({ type, message: type, ...TRAITS[type], ...more });
const order = (...anomalies) => inReadingOrder(anomalies).map(({ type }) => type);

it('puts lost or wrong data before a crash, an outage and an invariant', () => {
  const types = ['lost', 'stale', 'duplicated', 'exit', 'outage', 'invariant'];
  expect(order(...types.toReversed().map((type) => anomaly(type)))).toEqual(types);
});

it('puts a crash before work that may only be waiting for its node', () => {
  const waiting = anomaly('lost', { detail: { effects: 0 } });
  expect(order(waiting, anomaly('exit'))).toEqual(['exit', 'lost']);
  expect(order(anomaly('stale'), waiting)).toEqual(['lost', 'stale']);
});
