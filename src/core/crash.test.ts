import { expect, it } from 'vitest';
import { crashIdentity, handlerCrash } from './crash.ts';

function identity(message, frames = ['save (/app/db.js:3:1)'], ErrorClass = Error) {
  const stack = [message, ...frames.map((frame) => `    at ${frame}`)].join('\n');
  return crashIdentity(handlerCrash(Object.assign(new ErrorClass(message), { stack })));
}

it.each([
  ['page 7 of n1 is corrupt', 'page -12.5 of api-2 is corrupt'],
  ['no user "ann" in [1, 2]', 'no user "bob@example.org" in [3]'],
  ["can't open '/data/n1/wal', it's gone", "can't open '/data/n2/snapshot', it's gone"],
  ['order 0f8e7c2a-11aa-4bb0 is "user_17"', 'order 9d-ffff-a1 is "user_3"'],
  ['\nquery failed\nat row a', 'query failed\nat row b'],
])('%j and %j are one crash', (a, b) => {
  expect(identity(a)).toBe(identity(b));
});

it.each([
  ['violates "users_email_key"', 'violates "payments_idempotency_key"'],
  ['relation "users" does not exist', 'relation "orders" does not exist'],
  ['"shardMap" is missing', '"leaseTable" is missing'],
  ["undefined (reading 'id')", "undefined (reading 'total')"],
  ['failed, at start', 'failed, at commit'],
])('%j and %j are two crashes', (a, b) => {
  expect(identity(a)).not.toBe(identity(b));
});

it("the class and the user's innermost function count, but not its line, directory, receiver or caller", () => {
  const driver = 'Client.query (/app/node_modules/pg/client.js:9:1)';
  const crash = identity('x', [driver, 'save (/app/db.ts:3:1)']);
  const moved = ['async Store.save [as put] (/ci/dist/db.js:40:7)', 'retry (/ci/dist/jobs.js:1:1)'];
  expect(identity('x', [driver, ...moved])).toBe(crash);
  expect(identity('x', [driver, 'load (/app/db.ts:3:1)'])).not.toBe(crash);
  expect(identity('x', [driver, 'save (/app/cache.ts:3:1)'])).not.toBe(crash);
  expect(identity('x', [driver, 'save (/app/db.ts:3:1)'], RangeError)).not.toBe(crash);
});
