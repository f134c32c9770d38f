import { expect, it } from 'vitest';
import { httpDriver } from './driver.ts';

const AWKWARD = 'a/b?c=d&e "f"\r\n#';

it.each([
  [
    { request: 'GET /x/{v}/é?q={v|url}' },
    `GET /x/${encodeURIComponent(AWKWARD)}/%C3%A9?q=${encodeURIComponent(AWKWARD)}`,
  ],
  [{ request: 'GET /x?a=1', query: { q: 'is {v}' } }, `GET /x?a=1&q=is%20${encodeURIComponent(AWKWARD)}`],
  [
    { request: 'PUT /', json: { a: 'is {v}', b: ['{n}', '{n|string}'] } },
    `PUT / ${JSON.stringify({ a: `is ${AWKWARD}`, b: [1, '1'] })}`,
  ],
  [{ request: 'PUT /', form: { a: '{v}' } }, `PUT / ${new URLSearchParams({ a: AWKWARD })}`],
])('encodes the values of %j', async (step, text) => {
  const connection = await (await httpDriver({})).connect({ host: '127.0.0.1', port: 1 });
  expect(connection.request(step, (name) => ({ v: AWKWARD, n: 1 })[name]).text).toBe(text);
});

it('shows the headers with a version or a key, and none that may hold a credential', async () => {
  const connection = await (await httpDriver({})).connect({ host: '127.0.0.1', port: 1 });
  const headers = {
    'if-match': '"{version}"',
    'Idempotency-Key': '{key.uuid}',
    authorization: '{key}',
    'x-fixed': 'abc',
    'x-mixed': '{version}:{session}',
  };
  expect(connection.request({ request: 'PUT /a', headers, json: 1 }, () => 7).text).toBe(
    'PUT /a [if-match: "7"] [Idempotency-Key: 7] 1',
  );
});
