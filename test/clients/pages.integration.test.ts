/** Whole runs of descriptions with pages and tasks, against a correct server. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { sample } from '../tiers.ts';

const SERVER = `import { createServer } from 'node:http';
const tags = new Set();
createServer(({ method, url }, response) => {
  const [, what, id] = url.split('/');
  const n = Number(id);
  const send = (body, headers) => response.writeHead(200, headers).end(JSON.stringify(body));
  if (method === 'PUT') {
    if (what === 'later') setTimeout(() => tags.add(n), 1500);
    else tags.add(n);
    return send({}, { location: '/tasks/' + n });
  }
  if (what === 'tasks') return send({ done: tags.has(n) });
  const end = n + (what === 'long' ? 200 : 3);
  const link = what === 'short' && end < tags.size ? { link: '</short/' + end + '>; rel=next' } : {};
  send([...tags].slice(n, end), link);
}).listen(8080, process.argv[2]);`;

const ADD = "add: 'PUT /now/{value}'";
const CASES = [
  [
    'an unfollowed link gives no verdict',
    `check: false, http: { ${ADD}, read: GET /short/0 }`,
    2,
    /only a part of.*nextLink/,
  ],
  [
    'a task may outlast --op-timeout, and links are followed',
    `check: false, http: {
      add: [
        { request: 'PUT /later/{value}', save: { task: 'header:location' } },
        { request: 'GET {task}', until: { body: { done: true } } } ],
      read: { request: GET /short/0, nextLink: 'header:link' } }`,
    0,
    /fail 0, info 0/,
  ],
  [
    'the check writes until it needs the cursor',
    `http: { ${ADD}, read: { request: 'GET /long/{next}', next: cursor } }`,
    254,
    /200 look like one page: no second page/,
  ],
];

it.each(sample(CASES, 2))('%s', async (_, description, exitCode, output) => {
  const user = new InProcessUser({
    'server.mjs': SERVER,
    'target.yaml': `run: node {dir}/server.mjs {host}\nports: [8080]\nclients:\n  set: { ${description} }`,
  });
  const result = await user.run(
    'test target.yaml --on sim -t 5 --rate 5 --op-timeout 1 --seed 1 --no-report',
  );
  expect([result.exitCode, result.stdout + result.stderr]).toEqual([exitCode, expect.stringMatching(output)]);
});
