import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { Catalog } from '../catalog.ts';
import { describedClientOf } from '../target/described-client.ts';

const directory = scratchDirectory('faultline-resources-');
const NODE = 'run: server\nports: [80]\n';
const SHORT = 'resources:\n  /notes: { title: a }\n';
const FULL = 'resources:\n  /notes:\n    example: { title: a, text: b, done: false }\n    ';

async function load(text, head = NODE) {
  const file = path.join(directory, 'target.yaml');
  writeFileSync(file, head + text);
  return describedClientOf((await new Catalog().target(file)).plugin, 'resources');
}

it('the short form is the HTTP section of the client', async () => {
  const { description } = await load(`${SHORT}headers: { a: b }\nhttp: { user: ann }`);
  expect(description).toEqual({
    http: { user: 'ann', headers: { a: 'b' }, resources: { '/notes': { title: 'a' } } },
  });
});

it('parents come first, and every resource gets the common promises', async () => {
  const { resources } = await load(`accept: stale-reads
resources:
  /posts/{posts.id}/words: { example: a }
  /posts/: { example: { title: a }, accept: reused-ids }`);
  expect(Object.entries(resources)).toEqual([
    ['/posts/', { example: { title: 'a' }, accept: ['stale-reads', 'reused-ids'] }],
    ['/posts/{posts.id}/words', { example: { example: 'a' }, accept: ['stale-reads'] }],
  ]);
});

it('a target with manifests has the short form too', async () => {
  const spec = { containers: [{ name: 'main', image: 'app:1', ports: [{ containerPort: 80 }] }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec };
  writeFileSync(path.join(directory, 'pod.json'), JSON.stringify(pod));
  const head = 'manifests: pod.json\n';
  expect(Object.keys((await load(SHORT, head)).resources)).toEqual(['/notes']);
  await expect(load(`${SHORT}accept: x`, head)).rejects.toThrow('line 4: accept must be one of');
});

it.each([
  ['', 'line 1: "resources" or "clients" is missing'],
  ['resources: {}', 'line 3: resources needs a path and an example'],
  ['resources: [/notes]', 'line 3: resources must be examples by path'],
  ['resources:\n  /notes:', 'line 4: resources./notes must be an example of a record'],
  ['resources:\n  notes: { title: a }', 'line 4: resources.notes needs "example" and "create", or a name'],
  ['resources:\n  /notes: { done: true }', 'line 4: resources./notes needs a field in its example'],
  ['resources:\n  /notes: { title: a, list: GET /all }', 'must be under "example"'],
  ['resources:\n  /notes: { title: a, unique: [title] }', 'must be under "example"'],
  ['clients: {}\nheaders: { a: b }', 'line 4: headers needs "resources" beside it'],
  [`${SHORT}clients: { resources: {} }`, 'line 5: clients.resources describes the same client'],
  [`${SHORT}http: { usr: ann }`, 'line 5: http has an unknown field "usr"; did you mean "user"'],
  [`${SHORT}headers: { a: '{tokn}' }`, 'line 5: headers has an unknown placeholder "tokn"'],
  [`${SHORT}setUp: /start`, 'line 5: setUp must be a method and a path'],
  [`${SHORT}check: false`, 'line 4: resources./notes needs "create", because with "check: false"'],
  [`${SHORT}  /a/{note.id}/b: { text: a }`, 'did you mean "notes.id"'],
  [`${SHORT}  /b: { text: a, note: {notes.id} }`, 'line 5: resources./b has {notes.id} without quotes'],
  [`${SHORT}  /b: { text: a, parent: '{b.id}' }`, 'line 5: resources./b is its own parent'],
  [`${SHORT}  /v2/notes: { a: b }\n  /c: { a: b, n: '{notes.id}' }`, 'can mean /notes or /v2/notes'],
  [`${FULL}uniqe: [title]`, 'line 6: resources./notes has an unknown field "uniqe"; did you mean "unique"'],
  [`${FULL}unique: [titel]`, 'did you mean "title"'],
  [`${FULL}fields: [done]`, 'line 6: resources./notes.fields has "done", whose example must be a text'],
  [`${FULL}deleted: {}`, 'line 6: resources./notes.deleted must be the fields of a deleted record'],
  [`${FULL}delete: DELETE /notes`, 'line 6: resources./notes.delete must use {id}'],
  [`${FULL}delete: ['GET /notes/{id}', DELETE /notes]`, 'resources./notes.delete must use {id}'],
  [`${FULL}create: { request: POST /notes, json: { title: a } }`, 'create must use {record}'],
  [`${FULL}create: { request: POST /notes, json: {record} }`, 'has {record} without quotes'],
  [`${FULL}conditionalUpdate: { request: 'PUT /{id}', json: '{record}' }`, 'must use {version}'],
  [
    `${FULL}fields: [title]\n    update: { request: 'PUT /{id}', json: ['{changes}', '{record.title}'] }`,
    'would undo earlier updates of "title"',
  ],
  [
    'clients: { resources: { postgres: { resources: { notes: { title: a } } } } }',
    'line 3: clients.resources.postgres.resources.notes needs "example" and "create"',
  ],
])('%j is rejected: %s', async (text, message) => {
  await expect(load(text)).rejects.toThrow(message);
});
