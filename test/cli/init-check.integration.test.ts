import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { InProcessUser } from './in-process.ts';
import { collection, object, openApi, TEXT } from './init-fixtures.ts';

const NOTE = object({ title: TEXT, text: TEXT });
const DOCUMENT = JSON.stringify(
  openApi(
    Object.assign({}, ...['/notes', '/tags', '/tags/{id}/links'].map((path) => collection(path, NOTE))),
  ),
);
/** The server has only the first resource of its document. */
const SERVER = `import { createServer } from 'node:http';
const notes = [];
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  const line = request.method + ' ' + request.url;
  let reply = notes[/^GET .notes.(\\d+)$/.exec(line)?.[1] - 1];
  if (line === 'GET /swagger.json') reply = ${DOCUMENT};
  if (line === 'POST /notes') notes.push((reply = { ...JSON.parse(body), id: notes.length + 1 }));
  response.writeHead(reply ? 200 : 404, { 'content-type': 'application/json' });
  response.end(JSON.stringify(reply ?? {}));
}).listen(8080);
`;

describe('faultline init --check', () => {
  it('drafts from the document of the started server, and keeps what passes', async () => {
    const user = new InProcessUser({
      'server.mjs': SERVER,
      'app.yaml': 'run: node {dir}/server.mjs\nports: [8080]',
    });
    expect(await user.runJson('init app.yaml --check --on sim')).toMatchObject({
      exitCode: 0,
      checked: true,
      resources: ['/notes'],
      leftOut: [
        { name: '/tags', reason: expect.stringMatching(/POST \/tags .* gave 404/) },
        { name: '/tags/{tags.id}/links', reason: expect.stringContaining('parent') },
      ],
    });
    const text = user.read('app.faultline.yaml');
    expect(parse(text).resources).toEqual({ '/notes': { title: 'example', text: 'example' } });
    expect(parse(text).guessed).toBe(true);
    expect(text).toContain('# /tags: {');
    expect(readdirSync(user.dir).sort()).toEqual(['app.faultline.yaml', 'app.yaml', 'server.mjs']);
  });

  it('reports each resource, and accepts ids such as notes/7', async () => {
    const user = new InProcessUser({
      'server.mjs': SERVER.replace('id: notes.length + 1', "name: 'notes/' + (notes.length + 1)"),
      'app.yaml': 'run: node {dir}/server.mjs\nports: [8080]',
      'api.json': DOCUMENT,
    });
    const { stdout, stderr } = await user.run('init app.yaml api.json --check --on sim --only notes');
    expect(stderr).toContain('Checking 1 of 1: /notes');
    expect(stdout).toContain('1 resource passed');
  });

  it('checks the resources of an edited draft, and writes nothing', async () => {
    const target = 'run: node {dir}/server.mjs\nports: [8080]\nresources:\n  /notes: { title: a }\n';
    const user = new InProcessUser({
      'server.mjs': SERVER,
      'good.yaml': target,
      'bad.yaml': `${target}  /mine: { title: a }`,
    });
    expect(await user.runJson('init good.yaml --check --on sim')).toMatchObject({
      exitCode: 0,
      resources: ['/notes'],
    });
    const { exitCode, stderr } = await user.run('init bad.yaml --check --on sim');
    expect(stderr).toMatch(/1 resource passed.*POST \/mine .* gave 404/s);
    expect([exitCode, readdirSync(user.dir).length]).toEqual([254, 3]);
  });

  it('fails, and writes no draft, if one resource may have overwritten a record', async () => {
    // The server keeps one tag for each user, which no read can show in advance.
    const tags = `if (line === 'GET /tags') reply = [tag];
      if (line === 'POST /tags') reply = Object.assign(tag, JSON.parse(body));`;
    const server = `const tag = { id: 5, title: 'mine' };${SERVER.replace('response.writeHead', `${tags}$&`)}`;
    const user = new InProcessUser({
      'server.mjs': server,
      'app.yaml': 'run: node {dir}/server.mjs\nports: [8080]',
    });
    const { exitCode, stderr } = await user.run('init app.yaml --check --on sim');
    expect(stderr).toMatch(/overwritten the record 5 of \/tags.*title: "mine"/s);
    expect([exitCode, readdirSync(user.dir).length]).toEqual([254, 2]);
  });

  it.each([
    ['does not start', 'throw new Error("no database")', /no database/],
    ['has none of the resources', SERVER.replace('POST /notes', 'POST /other'), /no resource passed/],
  ])('writes nothing if the server %s', async (_, server, message) => {
    const user = new InProcessUser({ 'server.mjs': server, 'api.json': DOCUMENT });
    const run = 'node {dir}/server.mjs';
    const { exitCode, stderr } = await user.runHere([
      'init',
      'api.json',
      '--check',
      '--on',
      'sim',
      '--run',
      run,
    ]);
    expect(stderr).toMatch(message);
    expect([exitCode, readdirSync(user.dir).length]).toEqual([254, 2]);
  });
});
