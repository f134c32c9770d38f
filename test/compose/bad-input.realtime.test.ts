/** A Compose project that cannot be tested gets one clear message, and leaves nothing behind. */
import { chmodSync, mkdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { User } from '../cli/user.ts';
import { nightly, sample } from '../tiers.ts';
import { CAN_RUN, IDLE, leftovers, RUN_MS_MAX, start, title } from './compose-user.ts';

const TESTER = { ...IDLE, volumes: ['./test:/opt/antithesis/test/v1/main'] };

interface Project {
  readonly services?: object;
  readonly extension?: object;
  readonly driver?: string;
  readonly driverMode?: number;
  readonly words?: string;
  readonly env?: (user: User) => Record<string, string>;
}

async function test({
  services,
  extension = {},
  driver = 'true',
  driverMode = 0o755,
  words = '',
  env,
}: Project) {
  const file = { 'x-faultline': extension, services: { tester: TESTER, ...services } };
  const user = new User({
    'compose.yaml': JSON.stringify(file),
    Dockerfile: `FROM ${IDLE.image}\nRUN exit 7\n`,
  });
  mkdirSync(path.join(user.dir, 'test'));
  user.write('test/singleton_driver_a', `#!/bin/sh\n${driver}\n`);
  chmodSync(path.join(user.dir, 'test/singleton_driver_a'), driverMode);
  const { exitCode, stdout } = await start(
    user,
    `test compose.yaml -t 1 --no-report --json ${words}`.trim(),
    env?.(user),
  );
  expect(await leftovers(user)).toEqual([]);
  const { error, reasons } = JSON.parse(stdout);
  return { exitCode, messages: error === undefined ? reasons : [error.message] };
}

type Case = readonly [name: string, project: Project, exitCode: number, message: RegExp];

const UNUSABLE_FILES: readonly Case[] = [
  [
    'the network of the host',
    { services: { db: { ...IDLE, network_mode: 'host' } } },
    254,
    /service "db" has "network_mode: host"/,
  ],
  [
    'access to the machine',
    { services: { db: { ...IDLE, pid: 'host', volumes: ['./none.sock:/none.sock:ro'] } } },
    254,
    /service "db" has "pid: host"; service "db" mounts \.\/none\.sock.*--set share=db\.pid:\.\/none\.sock /,
  ],
];

const SETUP_MISTAKES: readonly Case[] = [
  [
    'an invalid file',
    { services: { db: { imagee: 'x' } } },
    254,
    /Compose rejects .*compose\.yaml: .*imagee/,
  ],
  [
    'a misspelled option',
    { extension: { job: [] } },
    254,
    /x-faultline has an unknown field "job"; did you mean "jobs"/,
  ],
  [
    'no engine',
    { env: ({ dir }) => ({ DOCKER_HOST: `unix://${dir}/none.sock` }) },
    254,
    /there is no container engine at .*none\.sock/,
  ],
  ['no Compose', { env: ({ dir }) => ({ PATH: dir }) }, 254, /install Docker Compose 2 or later/],
  [
    'another deployment',
    { words: '--on local' },
    254,
    /is a Compose project, which the deployment "local" cannot run/,
  ],
];

const FOUND_IN_THE_ENGINE: readonly Case[] = [
  [
    'a service that exits',
    { services: { db: { ...IDLE, command: 'sh -c "echo no license; exit 3"' } } },
    2,
    /^service "db" exited with code 3 during startup; its last log lines: no license$/,
  ],
  [
    'a missing image',
    { services: { db: { image: 'faultline-missing:1', pull_policy: 'never' } } },
    254,
    /could not create the services: .*faultline-missing:1/,
  ],
  ['a failing build', { services: { db: { build: '.' } } }, 254, /could not build the images.*exit 7/],
  [
    'a missing program',
    { services: { db: { ...IDLE, command: 'nonesuch' } } },
    254,
    /could not start the services: .*nonesuch/,
  ],
  [
    'an unhealthy dependency',
    {
      services: {
        api: { ...IDLE, depends_on: { db: { condition: 'service_healthy' } } },
        db: { ...IDLE, healthcheck: { test: 'echo no leader; false', interval: '0.2s', retries: 1 } },
      },
    },
    2,
    /^service "db" is unhealthy \(its health check exited with code 1: no leader\)/,
  ],
  [
    'a service that never becomes healthy',
    {
      services: { db: { ...IDLE, healthcheck: { test: 'false', interval: '1h' } } },
      extension: { startTimeoutS: 15 },
    },
    2,
    /^the project was not ready within 15 s \(--set startTimeoutS=N\): service "db" is not healthy yet/,
  ],
  [
    'a malformed assertion line',
    { driver: 'echo "{oops" >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl' },
    2,
    /^assertions: tester wrote a malformed assertion line at .*not a JSON object: "\{oops"$/,
  ],
  [
    'a failing command',
    { driver: 'echo wrong; exit 4' },
    1,
    /^test-commands: singleton_driver_a in tester exited with code 4$/,
  ],
  [
    'a command that is not executable',
    { driverMode: 0o644 },
    254,
    /singleton_driver_a of service "tester" is not executable/,
  ],
  [
    'a template without commands',
    { services: { tester: IDLE }, words: '--set template=x' },
    254,
    /^no service has a test command in/,
  ],
  [
    'no service to inject faults into',
    { words: '--nemesis kill' },
    254,
    /^every service contains test commands.*--nemesis-targets \(tester\)$/,
  ],
];

describe.runIf(CAN_RUN)(title('a Compose project with'), { timeout: RUN_MS_MAX }, () => {
  it.each([...UNUSABLE_FILES, ...sample(SETUP_MISTAKES, 1), ...sample(FOUND_IN_THE_ENGINE, 1)])(
    '%s',
    async (_, project, exitCode, message) => {
      expect(await test(project)).toEqual({ exitCode, messages: [expect.stringMatching(message)] });
    },
  );

  nightly(() => {
    it('a shared port in use', async () => {
      const server = createServer();
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      onTestFinished(() => void server.close());
      const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      expect(
        await test({ services: { db: { ...IDLE, ports: [`${address}:80`] } }, words: '--set share=ports' }),
      ).toEqual({
        exitCode: 254,
        messages: [expect.stringContaining(`publishes ${address}, which is in use`)],
      });
    });
  });
});
