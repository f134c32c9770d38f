/** A user's own command whose program is missing gets a message that begins with what to install. */

import { chmodSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import netns from '../../src/deployments/netns.ts';
import { tracerObstacle } from '../../src/runtimes/native/tracer/addon.ts';
import { InProcessUser } from './in-process.ts';

const noNetns = (await netns.available()).reason;
const TARGET = {
  run: 'node {dir}/server.cjs {host} {port}',
  ports: [18473],
  environment: { npm_config_update_notifier: 'false' },
  clients: { counter: { check: false, http: { add: 'POST /{value}', read: 'GET /' } } },
};
const SCRIPTS = {
  'wrapper.sh': '#!/bin/sh\nabsent\n',
  script: '#!/usr/bin/env absent\n',
  variable: '#!/usr/bin/env -S WORD=given node\nconsole.log("it was", process.env.WORD);',
  'crlf.js': '#!/usr/bin/env node\r\n',
  'crlf.sed': '#!/usr/bin/env sed\r\n',
  'crlf.sh': '#!/bin/sh\r\nnode server.cjs "$@"\r\n',
};

async function outputOf(command, fields) {
  const user = new InProcessUser({
    'target.yaml': stringify({ ...TARGET, ...fields }),
    'server.cjs': "require('node:net').createServer().listen(process.argv[3], process.argv[2]);",
    'package.json': JSON.stringify({ scripts: { start: 'absent' } }),
    ...SCRIPTS,
  });
  for (const name of Object.keys(SCRIPTS)) chmodSync(path.join(user.dir, name), 0o755);
  const { stdout, stderr } = await user.run(`${command} --no-report`);
  return `${stdout}\n${stderr}`;
}

it.for([
  ['local', { run: 'absent' }],
  ['local', { run: 'absent', restart: 'always' }],
  ['netns', { run: 'absent', restart: 'always' }],
  ['local', { run: '{dir}/script' }],
  ['sim', { run: 'absent' }],
  ['sim', { run: 'npm --prefix {dir} start' }],
  ['local', { run: 'npm --prefix {dir} start' }],
  ['sim', { run: '{dir}/script' }],
  ['local', { prepare: ['absent'] }],
  ['local', { clients: { counter: { command: ['absent'] } } }],
])('on %s with %j', async ([on, fields], { skip }) => {
  skip(on === 'netns' && noNetns !== undefined, `NOT TESTED, ${noNetns}`);
  expect(await outputOf(`test ./target.yaml --on ${on}`, fields)).toMatch(
    /^(faultline:| +\?) install absent: /m,
  );
});

describe.each(['local', 'sim'])('a script does not find its program, on %s', (on) => {
  it.for([
    { run: 'sh {dir}/wrapper.sh' },
    { run: 'sh {dir}/wrapper.sh', restart: 'always', startTimeoutS: 2 },
    { prepare: ['sh {dir}/wrapper.sh'] },
  ])('%j', async (fields, { skip }) => {
    const obstacle = tracerObstacle();
    skip(on === 'sim' && obstacle !== undefined, `NOT TESTED, ${obstacle?.reason}`);
    const output = await outputOf(`test ./target.yaml --on ${on}`, fields);
    expect(output.replace(/\s+/g, ' ')).toMatch(/\? install absent: .*absent: (command )?not found/);
  });
});

it.each(['./a=b/run', 'a=b/run'])('%s is found in the data directory', async (run) => {
  const fields = { run, prepare: ['mkdir a=b', 'cp {dir}/variable a=b/run'] };
  expect(await outputOf('test ./target.yaml --on local', fields)).toMatch(/it was given/);
});

it('a Maelstrom node', async () => {
  expect(await outputOf('maelstrom test -w echo --bin script')).toMatch(/^faultline: install absent: /m);
});

describe.each(['local', 'sim'])('a mistake needs no installation and no other deployment, on %s', (on) => {
  it.each([
    ['{dir}/typo', /there is no program \S+typo/],
    ['./typo', /there is no program \S+typo.* data directory/],
    ['{dir}/server.cjs', /server.cjs is not executable/],
    ['node {dir}/typo.js', /typo\.js/],
    ['PORT=80 node', /put "env" before its variables/],
    ['{dir}/crlf.js', /save the file with LF/],
    ['{dir}/crlf.sed', /save the file with LF/],
    ['{dir}/crlf.sh', /save the file with LF/],
  ])('%s', async (run, message) => {
    const output = await outputOf(`test ./target.yaml --on ${on}`, { run });
    expect(output).toMatch(message);
    expect(output).not.toMatch(/ install |use --on|setpriv/);
  });
});

it('a simulated program cannot execute a script with CRLF either', async ({ skip }) => {
  const obstacle = tracerObstacle();
  skip(obstacle !== undefined, `NOT TESTED, ${obstacle?.reason}`);
  const fields = { run: 'env {dir}/crlf.sed', runtime: 'native' };
  expect(await outputOf('test ./target.yaml --on sim', fields)).toMatch(/sed\\r.*No such file/);
});

it.each([
  [{ run: '{dir}/variable' }, /it was given/],
  [{ prepare: ['node {dir}/server.cjs'], run: 'bin/made' }, /if "prepare" creates it, .*runtime: native/],
  [{ prepare: ['absent'], run: 'bin/made' }, /^faultline: install absent: /m],
])('the simulator follows %j', async (fields, message) => {
  expect(await outputOf('test ./target.yaml --on sim', fields)).toMatch(message);
});

it.each([
  ['app/target.yaml', 'npm start', /the target's package is \S+app\/package.json; name its directory/],
  ['app/target.yaml', 'npm --prefix {dir} start', /started app/],
  ['target.yaml', 'npm start', /started root/],
  ['app/target.yaml', 'sh {dir}/start.sh', /lines:\s+the\s+node.*app\/package.json.*dirname/s],
  ['app/target.yaml', 'sh {dir}/advised.sh', /started app.*foreground/s],
  ['app/target.yaml', 'sh {dir}/start.sh --workspace app', /started app/],
  ['target.yaml', 'sh {dir}/app/start.sh', /started root/],
])('%s with "%s" runs no other package than its own', async (file, run, message) => {
  const manifest = (name, workspaces) =>
    JSON.stringify({ name, workspaces, scripts: { start: `echo started ${name}` } });
  const user = new InProcessUser({
    [file]: stringify({ ...TARGET, run }),
    'package.json': manifest('root', ['app']),
    'app/start.sh': 'exec npm start "$@"',
    'app/advised.sh': 'cd "$(dirname "$0")"; exec npm start',
    'app/package.json': manifest('app'),
  });
  expect((await user.run(`test ./${file} --on local --no-report`)).stdout).toMatch(message);
});
