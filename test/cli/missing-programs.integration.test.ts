/** A user's own command whose program is missing gets a message that begins with what to install. */
import { chmodSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import netns from '../../src/deployments/netns.ts';
import { InProcessUser } from './in-process.ts';

const noNetns = (await netns.available()).reason;
const TARGET = {
  run: 'node {dir}/server.cjs {host} {port}',
  ports: [18473],
  clients: { counter: { check: false, http: { add: 'POST /{value}', read: 'GET /' } } },
};

async function outputOf(command, fields) {
  const user = new InProcessUser({
    'target.yaml': stringify({ ...TARGET, ...fields }),
    'server.cjs': "require('node:net').createServer().listen(process.argv[3], process.argv[2]);",
    script: '#!/usr/bin/env absent\n',
  });
  chmodSync(path.join(user.dir, 'script'), 0o755);
  const { stdout, stderr } = await user.run(`${command} --no-report`);
  return `${stdout}\n${stderr}`;
}

it.for([
  ['local', { run: 'absent' }],
  ['local', { run: 'absent', restart: 'always' }],
  ['netns', { run: 'absent', restart: 'always' }],
  ['local', { run: '{dir}/script' }],
  ['local', { prepare: ['absent'] }],
  ['local', { clients: { counter: { command: ['absent'] } } }],
])('on %s with %j', async ([on, fields], { skip }) => {
  skip(on === 'netns' && noNetns !== undefined, `NOT TESTED, ${noNetns}`);
  expect(await outputOf(`test ./target.yaml --on ${on}`, fields)).toMatch(
    /^(faultline:| +\?) install absent: /m,
  );
});

it('a Maelstrom node', async () => {
  expect(await outputOf('maelstrom test -w echo --bin script')).toMatch(/^faultline: install absent: /m);
});

it.each(['{dir}/typo', 'node {dir}/typo.js', 'PORT=80 node'])(
  'the mistake in "%s" needs no installation',
  async (run) => {
    expect(await outputOf('test ./target.yaml', { run })).toMatch(/^ +\? node n1 /m);
  },
);
