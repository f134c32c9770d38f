/** A described gRPC client runs in the simulator, against a server that runs as a real `node`. */
import { cpSync, realpathSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { needing, Project } from './project.ts';

const TARGET = `
run: node {dir}/server.cjs {host} {port}
environment: { NODE_PATH: ${realpathSync(new URL('../../node_modules', import.meta.url))} }
ports: [50051]
clients:
  register:
    check: false
    grpc:
      proto: store.proto
      write: { call: Put, message: { key: '{key}', value: '{value}' } }
      read: { call: Store/Get, message: { key: '{key}' }, result: value, notFound: NOT_FOUND }`;
const TEST = 'test grpc.yaml --on sim -t 1 --recovery 1 --rate 20 --concurrency 2 --seed 1 --no-report';

const { title, ...options } = needing('a gRPC service', []);

describe(title, options, () => {
  it('is tested, and the run replays', async () => {
    const user = new Project();
    cpSync(new URL('../fixtures/grpc', import.meta.url), user.dir, { recursive: true });
    user.write('grpc.yaml', TARGET);
    const result = await user.runJson(TEST);
    expect(result, JSON.stringify(result)).toMatchObject({ valid: true, counts: { info: 0 } });
    await user.expectReplay(result);
  });
});
