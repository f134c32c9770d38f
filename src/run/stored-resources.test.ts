import { describe, expect, it } from 'vitest';
import { overreach } from '../clients/resources/learn/overreach.ts';
import { validateResources } from './stored-resources.ts';

const example = { title: 'a', owner: '{env.OWNER}' };
const GIVEN = { '/api/notes/': { example } };
const LEARNED = {
  example,
  fields: ['title'],
  idempotencyKey: 'Idempotency-Key',
  create: [
    { request: 'POST /api/notes/', json: '{record}', save: { task: 'uid' } },
    { request: 'GET /tasks/{task}', until: { body: { done: true } } },
  ],
  read: 'GET /api/notes/{id}/',
  conditionalUpdate: {
    request: 'PUT /api/note/{id}',
    headers: { 'if-match': '{version}' },
    json: '{record}',
  },
  delete: 'DELETE /api/notes?id=eq.{id}',
  list: { request: 'GET /api/notes/', query: { page: '{page}' } },
};

describe('stored resources', () => {
  it('may have what the check derives from the target', async () => {
    expect(overreach({ '/api/notes/': LEARNED }, GIVEN)).toBeUndefined();
    await expect(validateResources({ '/api/notes/': LEARNED })).resolves.toBeUndefined();
  });

  it.each([
    [{ example: { title: '{env.OTHER}' } }, '{env.OTHER}'],
    [{ delete: 'DELETE /api/notes/' }, '"delete"'],
    [{ delete: 'DELETE /api/notes/1' }, '"delete"'],
    [{ delete: 'DELETE /api/users/{id}' }, '"delete"'],
    [{ read: 'DELETE /api/notes/{id}' }, '"read"'],
    [{ list: 'GET /api/notes/../users' }, '"list"'],
    [{ create: 'POST /api/notes/reset' }, '"create"'],
    [{ read: { request: 'GET /api/notes/{id}', headers: { host: 'other' } } }, '"read"'],
    [{ id: 'users', delete: 'DELETE /api/users/{id}' }, '"delete"'],
    [{ delete: [{ request: LEARNED.read, save: { id: 'parent' } }, LEARNED.delete] }, '"delete"'],
    [{ delete: { request: LEARNED.delete, query: { all: true } } }, '"delete"'],
    [{ list: 'GET /api/notes/reset' }, '"list"'],
    [{ idempotencyKey: 'host' }, '"idempotencyKey"'],
  ])('may not have %j', (change, named) => {
    expect(overreach({ '/api/notes/': { ...LEARNED, ...change } }, GIVEN)).toContain(named);
  });

  it("may have only the target's resources and statements", () => {
    const sql = 'DELETE FROM notes WHERE id = {id}';
    const given = { notes: { example, delete: sql } };
    expect(overreach({ notes: { example, delete: { sql } } }, given)).toBeUndefined();
    expect(overreach({ notes: { example, delete: 'DELETE FROM notes' } }, given)).toContain('"delete"');
    expect(overreach({ users: { example } }, given)).toContain('no resource users');
  });

  it('must have the shape of a description', async () => {
    await expect(validateResources({ notes: { example, fields: 3 } })).rejects.toThrow(/damaged: .*fields/);
    await expect(validateResources({ notes: { fields: 3 } })).rejects.toThrow('notes has no example');
  });
});
