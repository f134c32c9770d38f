/** Container engine errors: each is reported in one line, before anything is created or injected. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import docker from '../../src/deployments/docker.ts';
import { User } from '../cli/user.ts';

const NOBODY = 65_534;

const user = new User();
const { DOCKER_HOST } = process.env;
let directory: string;
let server: Server | undefined;

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'faultline-engine-'));
});

afterEach(() => {
  server?.close();
  server = undefined;
  rmSync(directory, { recursive: true });
  if (DOCKER_HOST === undefined) delete process.env.DOCKER_HOST;
  else process.env.DOCKER_HOST = DOCKER_HOST;
});

/** Starts a mock engine, and returns the path of its socket. */
async function engineThat(answers: RequestListener): Promise<string> {
  const socket = path.join(directory, 'docker.sock');
  server = createServer(answers);
  await new Promise<void>((resolve) => server!.listen(socket, resolve));
  process.env.DOCKER_HOST = `unix://${socket}`;
  return socket;
}

test('no engine', async () => {
  process.env.DOCKER_HOST = `unix://${directory}/none.sock`;
  const { exitCode, stderr } = await user.run('test raft --on docker');
  expect(stderr).toMatch(
    /^faultline: install Docker and start it.*there is no container engine at .*none\.sock/m,
  );
  expect(stderr.trim().split('\n').length).toBe(1);
  expect(exitCode).toBe(254);
});

test('an engine that is not running', async () => {
  process.env.DOCKER_HOST = 'tcp://127.0.0.1:1';
  expect((await docker.available()).reason).toMatch(/engine at 127\.0\.0\.1:1 is not running: start it/);
});

test('no permission to use it', async () => {
  chmodSync(await engineThat((_, response) => response.end('OK')), 0);
  // Root bypasses permissions, so the test switches to another user.
  if (process.getuid!() === 0) process.seteuid!(NOBODY);
  try {
    expect((await docker.available()).reason).toMatch(
      /permission denied for the container engine at .*docker\.sock/,
    );
  } finally {
    if (process.getuid!() === 0) process.seteuid!(0);
  }
});

test('an image that is missing and cannot be built', async () => {
  const asked: string[] = [];
  await engineThat((request, response) => {
    const [resource] = request.url!.slice(1).split(/[/?]/);
    asked.push(resource!);
    request.resume();
    if (resource === 'images') response.writeHead(404);
    const refusal = 'pull access denied for node';
    response.end(resource === 'build' ? `${JSON.stringify({ error: refusal })}\n` : '{}');
  });
  const { exitCode, stderr } = await user.run('test raft --on docker');
  expect(stderr).toMatch(/cannot build the node image: pull access denied.*docker\/base-image\.sh/);
  expect(new Set(asked)).toEqual(new Set(['_ping', 'images', 'build']));
  expect(exitCode).toBe(255);
});
