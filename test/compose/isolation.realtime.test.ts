/** A run beside the user's own stack of the same file. */
import { randomUUID } from 'node:crypto';
import { chownSync, existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findCompose } from '../../src/deployments/compose/cli.ts';
import { User } from '../cli/user.ts';
import { until } from '../deployments/echo-cluster.ts';
import { CAN_RUN, IDLE, leftovers, RUN_MS_MAX, start, title, writeCommand } from './compose-user.ts';

const STORES = ['/bind/rows', '/file', '/external/rows', '/device/rows'];

/** Appends each row that it receives to every store. */
const SERVER = `require('net').createServer((socket) => socket.on('error', () => {}).on('data', (row) => {
  for (const file of ${JSON.stringify(STORES)}) require('fs').appendFileSync(file, row);
  socket.end('ok\\n');
})).listen(7000);`;

const SEND = 'exec 3<>/dev/tcp/db/7000 && echo "$WHO" >&3 && read -r reply <&3';

describe.runIf(CAN_RUN)(title('a run beside a running stack'), { timeout: RUN_MS_MAX }, () => {
  it('leaves its files, rows, traffic and images alone', async () => {
    const name = `faultline-test-${randomUUID().slice(0, 8)}`;
    const user = new User({
      'server.js': SERVER,
      file: '',
      Dockerfile: `FROM ${IDLE.image}\nARG WHO\nENV BUILT=$WHO\n`,
    });
    for (const directory of ['bind', 'device']) mkdirSync(path.join(user.dir, directory), { mode: 0o700 });
    chownSync(path.join(user.dir, 'bind'), 1000, 1000);
    const environment = ['WHO'];
    const db = {
      image: name,
      build: { context: '.', args: environment },
      command: 'node /server.js',
      ports: ['127.0.0.1::7000'],
      volumes: [
        './server.js:/server.js:ro',
        './bind:/bind',
        './file:/file',
        'external:/external',
        'device:/device',
      ],
      healthcheck: {
        test: ['CMD', 'bash', '-c', ': </dev/tcp/127.0.0.1/7000'],
        interval: '0.5s',
        retries: 200,
      },
    };
    const writer = {
      ...IDLE,
      user: '1000',
      environment,
      command: ['bash', '-c', `while sleep 0.2; do (${SEND.split('$').join('$$')}); done`],
      volumes: ['./test:/opt/antithesis/test/v1/main:ro', './bind:/bind:ro'],
      depends_on: { db: { condition: 'service_healthy' } },
    };
    const file = {
      services: { db, writer },
      networks: { default: { name, external: true } },
      volumes: {
        external: { name, external: true },
        device: { driver_opts: { type: 'none', o: 'bind', device: path.join(user.dir, 'device') } },
      },
    };
    user.write('compose.yaml', JSON.stringify(file));
    writeCommand(user, 'parallel_driver_send', `${SEND}; true`);
    // The copy starts with the user's rows and keeps its owner, and no row of the user's arrives later.
    writeCommand(user, 'eventually_own', 'test "$(uniq /bind/rows | xargs)" = "user run"');

    const docker = async (...args: string[]) => (await execa('docker', args)).stdout;
    const [program, ...prefix] = await findCompose();
    const compose = async (...args: string[]) =>
      (await execa(program, [...prefix, '-p', name, ...args], { cwd: user.dir, env: { WHO: 'user' } }))
        .stdout;
    onTestFinished(async () => {
      await compose('down', '--volumes', '--timeout', '0');
      for (const kind of ['network', 'volume', 'image']) await docker(kind, 'rm', name);
    }, RUN_MS_MAX);
    for (const kind of ['network', 'volume']) await docker(kind, 'create', name);
    await compose('up', '--detach', '--wait');
    await until(() => user.read('file') !== '');
    // From here on, the file publishes the port that the user's stack holds.
    db.ports = [`${await compose('port', 'db', '7000')}:7000`];
    user.write(
      'compose.yaml',
      JSON.stringify({
        ...file,
        services: { db: { ...db, volumes: [...db.volumes, './new:/new'] }, writer },
      }),
    );
    user.write('kill.yaml', '- { at: 1, fault: kill, on: [db], for: 0.2 }');
    const imageId = await docker('image', 'inspect', '-f', '{{.Id}}', name);

    const words = 'test compose.yaml --schedule kill.yaml -t 3 --recovery 1 --no-report';
    const { exitCode, stdout, stderr } = await start(user, words, { WHO: 'run' });
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stderr).toContain('private copies replace: ./bind, ./file');
    expect(stderr).toContain(`private networks replace: ${name}`);
    expect(stderr).toMatch(/empty private volumes replace: device, external/);
    for (const store of STORES) expect(await compose('exec', '-T', 'db', 'uniq', store)).toBe('user');
    expect(await docker('image', 'inspect', '-f', '{{.Id}}', name)).toBe(imageId);
    expect(existsSync(path.join(user.dir, 'new'))).toBe(false);
    expect(await leftovers(user)).toEqual([]);
  });
});
