import { describe, expect, it } from 'vitest';
import { Operation } from './operation.ts';
import { NotSent } from './protocol.ts';
import { parseBody } from './result.ts';
import { sectionsOf } from './sections.ts';

const http = (status, text = '') => ({ status, isSuccess: status < 300, text, body: parseBody(text) });
const rows = (...body) => ({ isSuccess: true, rows: body.length, body, text: '' });
const READ_ONLY = {
  isSuccess: false,
  definite: 'not-leader',
  errorCodes: ['READONLY'],
  body: null,
  text: '',
};

/** Resolves to the completion, or to the name of what was thrown. A step with `isReadOnly` has no effect. */
function outcomeOf(steps, responses, result, isTransaction = false, mayHaveActed = false) {
  const send = async () => {
    const next = responses.shift();
    if (next instanceof Error) throw next;
    return next;
  };
  const connection = { request: ({ isReadOnly = false }) => ({ text: '', isReadOnly, send }) };
  const { signal } = new AbortController();
  const operation = new Operation({
    steps,
    result,
    connection,
    variables: () => 7,
    signal,
    exchanges: [],
    mayHaveActed,
  });
  return operation.run(isTransaction).catch((error) => error.constructor.name);
}

describe('an operation fails only if no step can have had an effect', () => {
  const REFUSED = new NotSent('refused');

  it.each([
    ['a 5xx', [{}], [http(503)], 'Unexpected'],
    ['a 4xx that is not listed', [{}], [http(409)], 'Unexpected'],
    ['a redirect', [{}], [http(307)], 'Unexpected'],
    ['a listed status', [{ conflict: [409, 412] }], [http(412)], { type: 'fail', error: 'txn-conflict' }],
    [
      'a 5xx without the field that a rejection lacks',
      [{ preconditionFailed: { body: { done: null } } }],
      [http(500, '{}')],
      'Unexpected',
    ],
    [
      'a 5xx that differs from the expected value',
      [{ preconditionFailed: { not: { body: '{expected}' } } }],
      [http(500, '1')],
      'Unexpected',
    ],
    [
      'a 2xx with errors',
      [{ expect: { body: { errors: null } } }],
      [http(200, '{"errors":[1]}')],
      'Unexpected',
    ],
    ['no connection at first', [{}, {}], [REFUSED], 'NotSent'],
    ['no connection after a read', [{ isReadOnly: true }, {}], [http(200), REFUSED], 'NotSent'],
    ['no connection after a write', [{}, {}], [http(200), REFUSED], 'Error'],
    ['a definite error at first', [{}, {}], [READ_ONLY], { type: 'fail', error: 'not-leader' }],
    ['a definite error after a write', [{}, {}], [rows(), READ_ONLY], 'Unexpected'],
    ['a duplicate, which skips the rest', [{ ok: { rows: 0 } }, {}], [rows(), REFUSED], { type: 'ok' }],
  ])('%s', async (_, steps, responses, expected) => {
    expect(await outcomeOf(steps, responses)).toEqual(expected);
  });
});

describe('a default gives fail only if no earlier step can have had an effect', () => {
  const reply = (body) => ({ isSuccess: true, body, text: '' });
  const cas = (protocol, steps) =>
    sectionsOf('register', { [protocol]: { cas: steps } })[0].operations.get('cas');
  const MISMATCH = { type: 'fail', error: 'precondition-failed' };
  const MULTI = { command: 'MULTI', isReadOnly: true };

  it.each([
    [['EVAL'], [0], MISMATCH],
    [['EVAL', 'WAIT'], [1, 0], 'Unexpected'],
    [['EVAL', { command: 'WAIT', expect: { body: 1 } }], [1, 0], 'Unexpected'],
    [[{ command: 'EVAL', expect: { body: 1 } }], [0], 'Unexpected'],
    [[{ command: 'EVAL', expect: { body: 0 } }], [0], { type: 'ok' }],
    [[{ command: 'EVAL', preconditionFailed: { body: -1 } }], [0], { type: 'ok' }],
    [['INCR', { command: 'EVAL', preconditionFailed: { body: 0 } }], [1, 0], MISMATCH],
    [[MULTI, 'EXEC'], ['OK', null], { type: 'fail', error: 'txn-conflict' }],
    [['SET', MULTI, 'EXEC'], ['OK', 'OK', null], 'Unexpected'],
  ])('in Redis, for %j with %j', async (steps, bodies, expected) => {
    expect(await outcomeOf(cas('redis', steps), bodies.map(reply))).toEqual(expected);
  });

  it.each(['postgres', 'mysql'])('in %s, where a rollback undoes the effect', async (protocol) => {
    const outcome = (first, canRollBack) =>
      outcomeOf(cas(protocol, [first, 'UPDATE']), [rows({}), rows()], undefined, canRollBack);
    expect(await outcome('INSERT', true)).toEqual(MISMATCH);
    expect(await outcome('CALL', false)).toBe('Unexpected');
  });

  it('in a later part of a transaction that cannot be rolled back', async () => {
    expect(await outcomeOf([{}], [READ_ONLY], undefined, false, true)).toBe('Unexpected');
  });

  it('in a dequeue', async () => {
    const second = (step) => outcomeOf([{}, step], [http(200), http(200, '{"n":null}')], 'message');
    expect(await second({ result: 'n' })).toBe('Unexpected');
    expect(await second({ result: 'n', empty: { body: { n: null } } })).toEqual({
      type: 'fail',
      error: 'empty',
    });
    const unacknowledged = [http(200, '1'), new NotSent('refused')];
    expect(await outcomeOf([{ isReadOnly: true }, {}], unacknowledged, 'message')).toBe('Error');
  });
});

describe('the result', () => {
  const ok = (text) => http(200, text);

  it.each([
    ['register', {}, ok('12\n'), 12],
    ['register', {}, ok(''), null],
    ['register', {}, ok('1\0'), '1\0'],
    ['register', { result: 'kvs[0].value', decode: 'base64' }, ok('{"kvs":[{"value":"NDI="}]}'), 42],
    ['register', { result: 'doc.n' }, ok('{"doc":"{\\"n\\":5}"}'), 5],
    ['register', { result: 'data.{key}' }, ok('{"data":{"7":1}}'), 1],
    ['register', {}, rows({ n: 1 }, { n: 2 }), [1, 2]],
    ['counter', {}, rows({ sum: '-15.00' }), -15],
    ['counter', {}, rows({ sum: null }), 0],
    ['counter', { notFound: 404 }, http(404), 0],
    ['elements', {}, ok('1, 2\n3'), [1, 2, 3]],
    ['elements', {}, ok('4'), [4]],
    ['elements', { result: 'n' }, ok('{"n":1}\n{"n":1}\n'), [1, 1]],
    ['elements', { pattern: '<Key>(\\d+)' }, ok('<Key>1</Key><Key>2</Key>'), [1, 2]],
    ['elements', { pattern: '<Key>(\\d+)' }, ok('<List/>'), []],
    ['elements', { pattern: 'n(\\d+)' }, ok('["n1","torn"]'), [1, 'torn']],
    ['effects', {}, ok('{"3":"2"}'), [[3, 2]]],
    ['balances', {}, rows({ id: 0, balance: '9' }, { id: 1, balance: 11 }), { 0: 9, 1: 11 }],
    ['balances', { result: '*.sum' }, ok('{"a":{"sum":1},"b":{"sum":2}}'), { 0: 1, 1: 2 }],
    ['list', {}, rows({ elements: '2 1' }), [2, 1]],
    ['list', {}, rows(), null],
    ['message', {}, { isSuccess: true, body: '', text: '' }, ''],
  ])('of a %s with %j is found (%#)', async (kind, step, response, value) => {
    expect(await outcomeOf([step], [response], kind)).toEqual({ type: 'ok', value });
  });

  it.each([
    ['register', { result: 'n' }, ok('{}')],
    ['elements', {}, rows({ id: 1, n: 1 })],
    ['message', {}, ok('[1,2]')],
  ])('of a %s with %j is not guessed', async (kind, step, response) => {
    expect(await outcomeOf([step], [response], kind)).toBe('Unexpected');
  });

  it('of an empty queue is not acknowledged', async () => {
    const responses = [ok('{"jobs":[]}'), ok('')];
    const steps = [{ result: 'jobs.n', save: { id: 'jobs.id' } }, {}];
    expect(await outcomeOf(steps, responses, 'message')).toEqual({ type: 'fail', error: 'empty' });
    expect(responses).toHaveLength(1);
  });
});
