/** A run of `resources` neither stores nor prints the user's credentials and records. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

/** The server repeats the credentials in each record and error, under a name that does not give them away. */
const SERVER = `
import { createServer } from 'node:http';
const notes = [{ id: 0, title: 'hushRecord' }];
createServer(async (request, response) => {
  const { method, url, headers } = request;
  let body = '';
  for await (const chunk of request) body += chunk;
  const send = (status, data, more) => response.writeHead(status, more).end(JSON.stringify(data));
  const [, name, id] = url.split('?')[0].split('/');
  const by = [headers['x-key'], headers['x-session'], headers.cookie].join(' ');
  if (name === 'login') return send(200, { ticket: 'hushTicket' }, { 'set-cookie': 'sid=hushCookie' });
  if (name !== 'notes' || !['GET', 'POST'].includes(method)) return send(405, { by });
  if (method === 'GET') return send(id && !notes[id] ? 404 : 200, id ? notes[id] : notes);
  notes.push({ id: notes.length, title: JSON.parse(body).title, by });
  send(201, notes.at(-1));
}).listen(8080);`;

const target = (list: string, isChecked: boolean): string => `
run: node {dir}/server.mjs
ports: [8080]
check: ${isChecked}
login: { request: POST /login, json: { word: '{env.NOTES_KEY}' }, save: { ticket: ticket } }
headers: { x-key: '{env.NOTES_KEY}', x-session: '{ticket}' }
resources:
  /notes:
    example: { title: a }
    fields: [title]
    create: { request: 'POST /notes?k={env.NOTES_KEY}', json: { title: '{record.title}', t: '{ticket}' } }
    read: GET /notes/{id}
    list: ${list}`;

async function tested(list: string, isChecked: boolean) {
  vi.stubEnv('NOTES_KEY', 'hush/Key+1=');
  onTestFinished(() => void vi.unstubAllEnvs());
  const user = new InProcessUser({ 'server.mjs': SERVER, 'target.yaml': target(list, isChecked) });
  return { user, ...(await user.run('test target.yaml --on sim -t 0.2 --seed 1 --no-report')) };
}

it('stores exchanges without them', async () => {
  const { user, exitCode, stdout, stderr } = await tested('GET /notes', false);
  expect(exitCode, stdout + stderr).toBe(0);
  const history = user.read('runs/latest/history.jsonl');
  expect(history).toContain('POST /notes?k=***');
  expect(history).toContain('*** *** sid=***');
  expect(history).toMatch(/"GET \/notes[ "]/);
  expect(history + user.read('runs/latest/result.json') + stdout + stderr).not.toContain('hush');
});

it.each([
  ['{ request: GET /notes, result: items }', '"title":'],
  ['GET /other', '*** *** sid=***'],
])('prints the misfit of the list %s without them', async (list, shown) => {
  const { stderr } = await tested(list, true);
  expect(stderr).toContain(shown);
  expect(stderr).not.toContain('hush');
});
