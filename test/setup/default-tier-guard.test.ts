import { execSync, fork, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { accessSync, existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { missingPrograms } from '../../src/runtimes/host-programs.ts';
import { loadAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { Trace } from '../../src/sim/trace.ts';
import { EVENTS_MAX, guard } from './default-tier-guard.ts';
import { pretendInstalled } from './pretended-host.ts';

it.each([
  ['fork', () => fork('absent.js'), /starts a process \(node\).*NAME\.integration\.test\.ts/],
  ['spawnSync', () => spawnSync('true'), /starts a process \(true\)/],
  ['execSync', () => execSync('true'), /starts a process \(true\)/],
  ['listen', () => createServer().listen(0, '127.0.0.1'), /listens on a socket.*NAME\.integration\.test\.ts/],
  ['bind', () => createSocket('udp4').bind(0, '127.0.0.1'), /listens on a socket/],
  ['connect', () => connect(1, '127.0.0.1'), /opens a connection/],
  [
    'existsSync',
    () => existsSync('/usr/bin/redis-server'),
    /looks for a program on the host.*pretendInstalled/,
  ],
  ['accessSync', () => accessSync('/bin/sh'), /looks for a program on the host \(\/bin\/sh\)/],
  ['stat', () => stat('/usr/lib/postgresql'), /looks for a program on the host/],
  ['the tracer', () => loadAddon(), /looks for a program on the host.*tracer\.node/],
])('refuses %s, and says where the test belongs', (_, act, message) => {
  expect(act).toThrow(message);
  expect(guard.takeViolations()).toEqual([expect.stringMatching(message)]);
});

it('reports a violation whose error was caught', async () => {
  await execa('true', { reject: false });
  expect(guard.takeViolations()).toEqual([expect.stringContaining('starts a process')]);
});

it('counts the simulated events of each file', () => {
  onTestFinished(() => guard.startFile(''));
  const trace = new Trace(false);
  for (let i = 0; i < EVENTS_MAX; i++) trace.add(i, 0, 0, 0);
  expect(() => new Trace(false).add(0, 0, 0, 0)).toThrow('simulates more than');
  expect(guard.takeViolations()).toHaveLength(1);
  guard.startFile('');
  expect(() => trace.add(0, 0, 0, 0)).not.toThrow();
});

it('rejects a file that sleeps', () => {
  guard.startFile(['import { setTimeout as sleep }', "from 'node:timers/promises';"].join(' '));
  expect(guard.takeViolations()).toEqual([expect.stringContaining('sleeps or polls')]);
});

it('the product finds only the programs that a test pretends to install', () => {
  expect(missingPrograms(['git', '/bin/sh', 'no-such-server'])).toEqual(['git', '/bin/sh', 'no-such-server']);
  pretendInstalled('no-such-server');
  expect(missingPrograms(['git', 'no-such-server'])).toEqual(['git']);
});
