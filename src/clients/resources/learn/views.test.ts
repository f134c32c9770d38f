import { beforeEach, expect, it } from 'vitest';
import { checked, runClient, skipPauses } from './testing/mock-session.ts';

beforeEach(skipPauses);

const same = (note) => note;
const rich = ({ id, title, text }) => ({
  id,
  link: `https://app.test/${'long/'.repeat(30)}`,
  title: { rendered: `<p>${title}</p>` },
  text: { rendered: `<p>${text}</p>`, isProtected: false },
});

/** A server that shows a note in another way for each operation. Its list has pages of three notes. */
function server({ create = same, read = same, list = same, userNotes = 0 }) {
  const notes = new Map();
  let serial = 0;
  const add = (body) => notes.set(++serial, { id: serial, slug: body.title, ...body }).get(serial);
  for (let i = 0; i < userNotes; i++) add({ title: 'mine', text: 'mine' });
  return ({ method, url, body }) => {
    const start = 3 * ((url.searchParams.get('page') ?? 1) - 1);
    if (url.pathname === '/notes' && method === 'POST') return [201, create(add(body))];
    if (url.pathname === '/notes') return [200, [...notes.values()].slice(start, start + 3).map(list)];
    const note = notes.get(Number(url.pathname.split('/')[2]));
    if (note === undefined) return [404];
    if (method === 'DELETE') return notes.delete(note.id) && [204];
    return [200, read(Object.assign(note, body))];
  };
}

const ALL = { title: 2, text: 3 };

it.each([
  [
    'a list without a text',
    { list: (note) => ({ ...note, text: null }) },
    { list: { text: false } },
    { title: 2 },
  ],
  [
    'a list with an excerpt',
    { list: (note) => ({ ...note, text: note.text.slice(0, 9) }) },
    { list: { text: false } },
    { title: 2 },
  ],
  ['nested texts everywhere', { create: rich, read: rich, list: rich, userNotes: 4 }, undefined, ALL],
  [
    'a list with other names, behind the notes of the user',
    { list: ({ id, title, text }) => ({ id, heading: title, more: { body: text } }), userNotes: 4 },
    { list: { title: 'heading', text: 'more.body' } },
    ALL,
  ],
  [
    'a list with another name for the id',
    { list: ({ id, title, text }) => ({ noteId: id, title, text }) },
    { list: { id: 'noteId' } },
    ALL,
  ],
  [
    'a list with only a copy of the first title',
    { list: ({ id, slug, text }) => ({ id, slug, text }) },
    { list: { title: false } },
    { text: 3 },
  ],
  [
    'a create that returns no values',
    { create: ({ id }) => ({ id, title: 'Created', text: null }) },
    { create: { title: false, text: false } },
    ALL,
  ],
  [
    'a read with another name than the given create',
    {
      read: ({ id, title, text }) => ({ id, title, body: text }),
      given: { request: 'POST /notes', json: '{record}' },
    },
    { read: { text: 'body' } },
    ALL,
  ],
])('the run sees what the check has seen of %s', async (_, style, views, listed) => {
  const respond = server(style);
  const entry = { example: { title: 'a', text: 'b' }, ...(style.given && { create: style.given }) };
  const { learned, problem } = await checked({ '/notes': entry }, respond);
  expect(problem).toBeUndefined();
  expect(learned['/notes'].views).toEqual(views);
  expect((await checked(learned, respond)).learned).toEqual(learned);
  const run = runClient(learned, respond);
  const { id } = (await run('create', 1, { fields: { title: 1, text: 1 } })).value;
  expect((await run('update', 1, { fields: ALL })).type).toBe('ok');
  expect((await run('read', 1)).value.fields).toEqual(ALL);
  expect((await run('list')).value.records).toEqual([{ id, fields: listed }]);
});

it.each([
  ['inside an object', rich, /"title":{"rendered":"<p>\w+7<\/p>"},"text":{"rendered":"<p>\w+7</],
  ['under another name', (note) => ({ ...rich(note), text: undefined, body: note.text }), /"body":"\w+7"/],
])('the transcript of a long response keeps a field %s', async (_, read, proof) => {
  const respond = server({ read });
  const entry = { example: { title: 'a', text: 'b' }, create: { request: 'POST /notes', json: '{record}' } };
  const run = runClient((await checked({ '/notes': entry }, respond)).learned, respond);
  await run('create', 1, { fields: { title: 7, text: 7 } });
  const { response } = run.client.shownExchanges((await run('read', 1)).value).at(-1);
  expect(response).toMatch(proof);
  expect(response).not.toContain('long/');
});
