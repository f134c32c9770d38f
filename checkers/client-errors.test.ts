import { expect, it } from 'vitest';
import { History } from '../src/index.ts';
import { availability } from './availability/index.ts';
import { clientErrors } from './client-errors.ts';
import { contextOf, faultOf } from './testing/history.ts';

const OK = { type: 'ok' };
const thrown = (message) => ({ type: 'info', error: 'client-error', message });

/** One read per second, with these completions. */
function historyOf(completions) {
  return History.of(
    completions.flatMap((completion, i) => [
      { type: 'invoke', process: i, f: completion.f ?? 'read', value: null, timeNs: i * 1e9 },
      { process: i, f: 'read', value: null, timeNs: i * 1e9 + 1e6, ...completion },
    ]),
  );
}

it('groups errors by their text, apart from ids but not from status codes', () => {
  const errors = ['HTTP 500: no row 7', 'HTTP 500: no row 9f3a-12', 'HTTP 503: no row 7'].map(thrown);
  expect(clientErrors().check(historyOf([OK, ...errors]), contextOf()).anomalies).toMatchObject([
    { type: 'unexpected-error', detail: { message: 'HTTP 500: no row 7', count: 2 }, ops: [2, 4] },
    { type: 'unexpected-error', detail: { message: 'HTTP 503: no row 7', count: 1 } },
  ]);
});

it.each([
  [{ type: 'info', error: 'http-500' }, false, 1],
  [{ type: 'info' }, false, 1],
  [{ type: 'fail', error: 'unavailable' }, true, 1],
  [{ type: 'info', error: 'timeout' }, true, 1],
  [{ type: 'fail', error: 'txn-conflict' }, true, 0],
  [{ type: 'fail', error: 'not-supported' }, true, 0],
])('%j gives %s and counts as %d errors', (completion, valid, errors) => {
  expect(clientErrors().check(historyOf([OK, completion]), contextOf())).toMatchObject({
    valid,
    stats: { errors },
  });
});

it('excuses errors before the first success, under a fault, and in its recovery period', () => {
  const error = thrown('down');
  const check = (completions) =>
    clientErrors({ recoveryMs: 1000 }).check(historyOf(completions), {
      ...contextOf(),
      faults: [faultOf(1900, 2500)],
    });
  expect(check([error, OK, error, error, OK]).valid).toBe(true);
  expect(check([OK, error, OK, OK, OK]).valid).toBe(false);
  expect(check([OK, OK, OK, OK, error]).valid).toBe(false);
});

it('without strict, only many errors matter', () => {
  const check = (count) =>
    clientErrors({ strict: false }).check(
      historyOf([...Array(61 - count).fill(OK), ...Array(count).fill(thrown('boom'))]),
      contextOf(),
    );
  expect(check(6)).toMatchObject({ valid: true, summary: expect.stringContaining('6 × boom') });
  expect(check(6).warnings).toEqual([
    expect.stringMatching(/^6 of 60 .* unexpected error, most often: boom/),
  ]);
  expect(check(7)).toMatchObject({ valid: 'unknown', anomalies: [] });
});

it('says why it passes despite errors', () => {
  const declared = Array(3).fill({ type: 'fail', error: 'unavailable' });
  const summaryOf = (errors) =>
    clientErrors({ strict: false }).check(historyOf([OK, OK, ...errors]), contextOf()).summary;
  expect(summaryOf(declared)).toContain(
    'passes because the client reported all of them with a known error code',
  );
  expect(summaryOf([...declared, thrown('boom')])).toContain('reported all but 1 with a known error code');
  expect(summaryOf([thrown('boom')])).toContain('too few to fail this check: 1 × boom');
});

it('names the functions of two groups that have the same message', () => {
  const errors = [
    { type: 'fail', error: 'unavailable', message: 'no database' },
    { f: 'write', ...thrown('no database') },
  ];
  const { summary } = clientErrors({ strict: false }).check(historyOf([OK, ...errors]), contextOf());
  expect(summary).toMatch(/1 × no database \(read\)/);
  expect(summary).toMatch(/1 × no database \(write\)/);
});

it('warns if most operations end with a known error', () => {
  const check = (count) =>
    clientErrors().check(historyOf([...Array(20 - count).fill(OK), ...down(count)]), contextOf());
  expect(check(15)).toMatchObject({ valid: true, warnings: [expect.stringContaining('little was tested')] });
  expect(check(9).warnings).toBeUndefined();
});

const refused = (count) => Array(count).fill({ type: 'info', error: 'unauthenticated', message: 'log in' });
const down = (count) => Array(count).fill({ type: 'fail', error: 'connection-refused' });

it.each([
  ['an expired credential', refused(30), [], 'unknown', 'unknown'],
  ['one refusal at the end', [OK, ...refused(1)], [faultOf(0, 500)], 'unknown', 'unknown'],
  ['a session that a restart lost', [...down(8), ...refused(30)], [faultOf(500, 2000)], 'unknown', 'unknown'],
  ['an outage before the expiry', [...down(30), ...refused(30)], [], false, 'unknown'],
  ['refusals of a credential that works again', [...refused(30), OK], [], false, false],
])('tells outages and errors from %s', (_, completions, faults, ...verdicts) => {
  const history = historyOf([OK, ...completions]);
  const results = [availability(), clientErrors()].map((each) => each.check(history, contextOf({ faults })));
  expect(results.map(({ valid }) => valid)).toEqual(verdicts);
});

it('only warns of unexpected errors that overlap the first success', () => {
  const invoke = { type: 'invoke' };
  const events = [
    [0, invoke],
    [0, thrown('starting')],
    ...[1, 2, 3, 4].map((process) => [process, invoke]),
    [1, thrown('boom')],
    [2, { type: 'fail', error: 'unavailable' }],
    [3, OK],
    [4, thrown('boom')],
    [3, invoke],
    [3, OK],
  ];
  const history = History.of(
    events.map(([process, event], timeNs) => ({ process, f: 'read', value: null, timeNs, ...event })),
  );
  expect(clientErrors().check(history, contextOf())).toMatchObject({
    valid: true,
    warnings: [expect.stringMatching(/warming up: 2 × boom$/)],
  });
});
