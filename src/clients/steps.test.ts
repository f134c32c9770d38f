/** Steps against a server that is a function: pages, polling, GraphQL, cut bodies and saved values. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { jsonText, parseExactly } from './exact-number.ts';
import { Operation } from './operation.ts';
import { parseBody } from './result.ts';
import { dottedValue, fillData, fillText } from './template.ts';

function http(data, status = 200, more = {}) {
  const text = typeof data === 'string' ? data : JSON.stringify(data);
  return { status, isSuccess: status < 300, text, body: parseBody(text), ...more };
}

/** `outcome` is the completion, or the message of what was thrown. The server repeats its last response. */
async function run(steps, responses, result?, values = {}) {
  const sent = [];
  const request = (step, variables) => {
    const body = step.json === undefined ? '' : ` ${jsonText(fillData(step.json, variables))}`;
    const text = (step.link ?? fillText(step.request ?? '', variables)) + body;
    return { text, isReadOnly: false, send: async () => responses[sent.push(text) - 1] ?? responses.at(-1) };
  };
  const operation = new Operation({
    steps: [steps].flat(),
    result,
    connection: { request },
    variables: (name) => values[name],
    signal: new AbortController().signal,
    exchanges: [],
  });
  const outcome = await operation.run(false).catch((error) => error.message);
  return { outcome, sent, pages: operation.pages };
}

const ok = (value?) => ({ type: 'ok', value });
const fail = (error) => ({ type: 'fail', error });
const info = (text) => expect.stringContaining(text);

describe('pages', () => {
  const PAGE = { request: '{page}' };
  const CURSOR = { request: '{next}', result: 'items', next: 'next' };
  const LINK = { request: '/', result: 'items', nextLink: 'next' };
  const page = (items, next?) => http({ items, next });
  const linked = (items) => http(items, 200, { headers: { link: '</z>; rel=last, </a,b>; rel="next"' } });
  const range = (items, text) => http(items, 206, { headers: { 'content-range': text } });
  const [FIRST, LAST] = [http([1, 2]), http([3])];

  it.each([
    ['an empty page', PAGE, [FIRST, LAST, http([])], '1 2 3'],
    ['a 404', { ...PAGE, firstPage: 0, notFound: 404 }, [FIRST, LAST, http('', 404)], '0 1 2'],
    ['a 400', { request: '{offset}' }, [FIRST, LAST, http('', 400)], '0 2 3'],
    ['a repeated last page', PAGE, [FIRST, LAST], '1 2 3 4'],
    ['a shift by one item', PAGE, [FIRST, http([2, 3]), http([])], '1 2 3'],
    ['a shift by a whole page', PAGE, [FIRST, FIRST, LAST, http([])], '1 2 3 4'],
    ['ranges', PAGE, [range([1, 2], '0-1/3'), range([3], '2-2/3'), http('', 416)], '1 2 3'],
    ['an empty page between cursors', CURSOR, [page([1, 2], 'a'), page([], 'b'), page([3])], ' a b'],
    ['a cursor that stays', CURSOR, [page([1, 2], 'a'), page([3], 'b'), page([], 'b')], ' a b'],
    ['URLs', LINK, [page([1, 2], '/?p=2'), page([3], null)], '/ /?p=2'],
    ['a Link header', { request: '/', nextLink: 'header:link' }, [linked([1, 2]), LAST], '/ /a,b'],
  ])('are joined, with %s', async (_, step, responses, sent) => {
    expect(await run(step, responses, 'elements')).toEqual({
      outcome: ok([1, 2, 3]),
      sent: sent.split(' '),
      pages: 2,
    });
  });

  it.each([
    [{}, [http([1], 206)], 'only a range'],
    [PAGE, [range([1], '0-0/2')], 'only a range'],
    [{}, [linked([1])], 'nextLink: header:link'],
    [PAGE, [linked([1])], 'nextLink: header:link'],
    [{ ...CURSOR, next: 'nxt' }, [page([1], 'a')], 'did you mean "next"'],
    [CURSOR, [page([1], 'a')], '"next" repeats'],
    [CURSOR, [page([1], '/a')], 'the cursor is a URL'],
    [LINK, [page([1], 2)], 'is not a URL'],
    [{ ...CURSOR, notFound: 404 }, [page([1], 'a'), http('', 404)], 'rejects the next page'],
    [PAGE, [FIRST, http('', 500)], 'the status is 500'],
    [PAGE, [FIRST, http('', 200, { mayBeCut: true })], 'the connection closed'],
    [PAGE, [http('', 404)], 'the status is 404'],
  ])('never give a part of the list (%#)', async (step, responses, message) => {
    expect((await run(step, responses, 'elements')).outcome).toEqual(info(message));
  });

  it.each([
    ['elements', PAGE, [FIRST, http([1, 2, 3])], [1, 2]],
    ['elements', {}, [range([1, 2], '0-1/2')], [1, 2]],
    ['elements', PAGE, [http([1, 1]), LAST], [1, 1, 3]],
    ['effects', PAGE, [FIRST, http([1, 3])], [1, 2, 1, 3]],
    ['balances', PAGE, [FIRST, LAST, http([])], { 0: 1, 1: 2, 2: 3 }],
    ['balances', PAGE, [LAST, LAST, LAST, http([])], { 0: 3, 1: 3, 2: 3 }],
    ['records', PAGE, [http([{ n: '1' }]), http([{ n: '2 3' }])], [{ n: '1' }, { n: '2 3' }]],
  ])('of %s keep their items (%#)', async (kind, step, responses, value) => {
    expect((await run(step, responses, kind)).outcome).toEqual(ok(value));
  });

  it('are not counted if {page} is a saved value', async () => {
    expect((await run(PAGE, [FIRST], 'elements', { page: 'home' })).sent).toEqual(['home']);
  });
});

describe('polling', () => {
  afterEach(() => vi.useRealTimers());
  const START = { request: 'PUT', save: { task: 'header:location' } };
  const TASK = { request: 'GET {task}', until: { body: 'done' } };

  it.each([
    [{}, [http('', 404), http('queued'), http('done')], ok()],
    [{ until: 303 }, [http('queued'), http('', 303)], ok()],
    [{ conflict: { body: 'failed' } }, [http('queued'), http('failed')], fail('txn-conflict')],
    [{ until: 200, expect: { body: 'done' } }, [http('', 202), http('failed')], info('"expect"')],
    [{}, [http('queued'), http('', 500)], info('the status is 500')],
    [{ within: '30ms' }, [http('queued'), http('queued'), http('queued')], info('"until" in 0.03 s')],
  ])('repeats only the step with %j', async (more, polls, outcome) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
    const running = run(
      [START, { ...TASK, ...more }],
      [http('', 202, { headers: { location: '/t/1' } }), ...polls],
    );
    await vi.runAllTimersAsync();
    expect(await running).toEqual({ outcome, sent: ['PUT', ...polls.map(() => '/t/1')], pages: 0 });
  });

  it('leaves effects to the pipeline', async () => {
    expect((await run({ until: 204 }, [http([1])], 'effects')).outcome).toEqual(ok([1]));
  });
});

describe('GraphQL', () => {
  const ERRORS = http({ data: { n: null }, errors: [{ message: 'gone', extensions: { code: 'GONE' } }] });

  it.each([
    [{}, info('GraphQL errors')],
    [{ expect: 200 }, info('GraphQL errors')],
    [{ notFound: { body: { data: { n: null } } } }, info('GraphQL errors')],
    [{ notFound: 'GONE' }, ok(null)],
    [{ conflict: { contains: 'gone' } }, fail('txn-conflict')],
    [{ conflict: { not: { body: { errors: null } } } }, fail('txn-conflict')],
  ])('errors need a condition that refers to them: %j', async (more, outcome) => {
    for (const step of [{ graphql: '{n}' }, { json: { query: '{ n }' } }])
      expect((await run({ ...step, ...more, result: 'data.n' }, [ERRORS], 'register')).outcome).toEqual(
        outcome,
      );
  });

  it('sends the document as it is, and null as the first cursor', async () => {
    const step = { graphql: '{id}', variables: { after: '{next}' }, result: 'data', next: 'cursor' };
    const { sent } = await run(step, [http({ data: [] })], 'records');
    expect(sent).toEqual(['POST /graphql {"query":"{id}","variables":{"after":null}}']);
  });
});

const cut = (text) => http(text, 200, { mayBeCut: true });

it.each([
  ['counter', { result: 'n' }, http(''), ok(0)],
  ['counter', { result: 'n' }, cut(''), info('the connection closed')],
  ['counter', { result: 'n', notFound: { body: null } }, http(''), ok(0)],
  ['counter', { result: 'n' }, http('', 204), ok(0)],
  ['counter', { result: 'n', notFound: { body: { n: null } } }, cut(''), info('the connection closed')],
  ['counter', { result: 'n' }, cut('{"n":1}'), ok(1)],
  ['elements', {}, cut('[1, 2,'), info('the connection closed')],
  [undefined, { conflict: { body: { ok: false } } }, cut('{"ok":fa'), info('the connection closed')],
  [undefined, { conflict: { status: 409, body: { ok: false } } }, cut(''), ok()],
  ['record', {}, http([{ id: '007' }]), ok({ id: '007' })],
  ['record', {}, http([]), ok(null)],
  ['record', {}, http(''), info('the body is empty')],
  ['record', {}, http([{}, {}]), info('2 records')],
  ['records', {}, http({ items: [] }), info('not a list of records')],
])('only a whole body is a result of the kind %s, with %j (%#)', async (kind, step, response, outcome) => {
  expect((await run(step, [response], kind)).outcome).toEqual(outcome);
});

describe('a saved value', () => {
  it.each(['9007199254740993', '-1850000000000000001', '0.10000000000000000001', '1e400', '7'])(
    'goes back as %s',
    async (id) => {
      const steps = [
        { save: { id: 'id' }, expect: { body: { id } } },
        { request: '/{id}', json: { ids: ['{id}'] } },
      ];
      expect((await run(steps, [http(`{"id": ${id}}`)])).sent[1]).toBe(`/${id} {"ids":[${id}]}`);
    },
  );

  it('keeps strings that look like numbers', () => {
    const text = String.raw`{"a\\":"\",9007199254740993","__proto__":[9007199254740993,"9007199254740993"]}`;
    expect(jsonText(parseExactly(text))).toBe(text);
  });

  it.each([
    [{ save: { t: { from: 'header:set-cookie', pattern: 't=(\\w+)' } } }, 'cookie'],
    [{ save: { t: 'header:set-cookie' }, pattern: 't=(\\w+)' }, 'cookie'],
    [{ save: { t: { pattern: 't=(\\w+)' } } }, 'body'],
  ])('may be a part of a text: %j', async (step, value) => {
    const response = http('t=body', 200, { headers: { 'set-cookie': ['a=b', 't=cookie; Path=/'] } });
    expect((await run([step, { request: '{t}' }], [response])).sent[1]).toBe(value);
  });
});

it('a dotted placeholder is an own field of a value, and may be null', () => {
  const values = { record: { a: { b: null } } };
  const found = ['record.a.b', 'record.c', 'record.toString'].map((each) =>
    dottedValue(each, (name) => values[name]),
  );
  expect(found).toEqual([null, undefined, undefined]);
});
