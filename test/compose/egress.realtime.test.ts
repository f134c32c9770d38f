/** A service connects to a container that is not part of the run, over a shared network without a gateway. */
import { randomBytes } from 'node:crypto';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { User } from '../cli/user.ts';
import { nightly, sample } from '../tiers.ts';
import {
  CAN_RUN,
  DRIVER_TIME_LIMIT,
  IDLE,
  RUN_MS_MAX,
  start,
  TEST_VOLUME,
  title,
  writeCommand,
} from './compose-user.ts';

const NAME = `faultline-test-${randomBytes(4).toString('hex')}`;
const SERVER = `const print = (data) => process.stdout.write(data);
require('dgram').createSocket('udp6', print).bind(7000, () =>
  require('net').createServer((socket) => socket.on('data', print)).listen(7000, () => print('up\\n')));`;

const docker = async (...args: string[]) => (await execa('docker', args)).stdout;
const received = async () => (await docker('logs', NAME)).split('\n');

describe.runIf(CAN_RUN)(title('connections that leave a run'), { timeout: RUN_MS_MAX }, () => {
  let outside = { IPAddress: '', GlobalIPv6Address: '' };

  beforeAll(async () => {
    const subnet = `fd00:${NAME.slice(-8, -4)}:${NAME.slice(-4)}::/64`;
    await docker('network', 'create', '--internal', '--ipv6', '--subnet', subnet, NAME);
    await docker(
      'run',
      '--detach',
      '--name',
      NAME,
      '--network',
      NAME,
      '--network-alias',
      'real',
      IDLE.image,
      'node',
      '-e',
      SERVER,
    );
    await vi.waitUntil(async () => (await received()).includes('up'), { timeout: RUN_MS_MAX, interval: 200 });
    outside = JSON.parse(await docker('inspect', NAME))[0].NetworkSettings.Networks[NAME];
    return async () => {
      await docker('rm', '--force', NAME);
      await docker('network', 'rm', NAME);
    };
  }, RUN_MS_MAX);

  it.each(
    sample(
      [
        ['block', 'blocked', []],
        ['allow', 'allowed', ['allow-ipv6', 'allow-tcp', 'allow-udp']],
      ],
      1,
    ),
  )('with egress=%s are %s and listed', async (egress, outcome, messages) => {
    const { IPAddress: ipv4, GlobalIPv6Address: ipv6 } = outside;
    const send = `echo ${egress}-udp >/dev/udp/${ipv4}/7000; echo ${egress}-ipv6 >/dev/udp/${ipv6}/7000
      echo ${egress}-tcp >/dev/tcp/${ipv4}/7000; touch /sent; exec sleep infinity`;
    const services = {
      app: { ...IDLE, command: ['bash', '-c', send], volumes: [TEST_VOLUME] },
      db: { ...IDLE, command: ['node', '-e', SERVER] },
    };
    const networks = { default: { name: NAME, external: true } };
    const user = new User({
      'compose.yaml': JSON.stringify({ services, networks, 'x-faultline': { share: [NAME] } }),
    });
    writeCommand(
      user,
      'singleton_driver_inside',
      'until [ -e /sent ] && : </dev/tcp/db/7000; do sleep 0.1; done',
    );
    const options = `--nemesis none ${DRIVER_TIME_LIMIT} --recovery 0 --no-report --set egress=${egress}`;
    const { exitCode, stdout, stderr } = await start(user, `test compose.yaml ${options}`);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stderr.match(/\w+ a connection from [^,]+/g)?.sort()).toEqual(
      [`${ipv4}:7000/udp`, `[${ipv6}]:7000/udp`, `${ipv4}:7000`]
        .map((to) => `${outcome} a connection from app to ${to}`)
        .sort(),
    );
    expect((await received()).filter((line) => line.startsWith(egress)).sort()).toEqual(messages);
    expect(stdout).toMatch(new RegExp(`warning: the run ${outcome} .*:7000, the container ${NAME}`));
  });

  function connect(
    service: string,
    share: string[],
    flags = `--nemesis none ${DRIVER_TIME_LIMIT}`,
    host = 'real',
  ) {
    const services = { [service]: { ...IDLE, volumes: [TEST_VOLUME] } };
    const networks = { default: { name: NAME, external: true } };
    const options = { egress: 'block', share: [NAME, ...share] };
    const user = new User({ 'compose.yaml': JSON.stringify({ services, networks, 'x-faultline': options }) });
    writeCommand(user, 'singleton_driver_outside', `: </dev/tcp/${host}/7000`);
    return start(user, `test compose.yaml ${flags} --recovery 0 --no-report`);
  }

  nightly(() => {
    it('are allowed under egress=block if share names the host', async () => {
      const { exitCode, stdout, stderr } = await connect('app', ['real']);
      expect(exitCode, stdout + stderr).toBe(0);
      expect(stdout).toContain('as "share" requests, the run allowed a connection from app');
    });

    it('are blocked although the run intercepts its links', async () => {
      const { stderr } = await connect(
        'app',
        [],
        '--nemesis step --nemesis-targets app --nemesis-interval 1 -t 5',
        outside.IPAddress,
      );
      expect(stderr).toContain(`blocked a connection from app to ${outside.IPAddress}:7000`);
    });

    it('make a failed command unknown if they were blocked', async () => {
      const { exitCode, stdout, stderr } = await connect('app', []);
      expect(exitCode, stdout + stderr).toBe(2);
      expect(stdout).toMatch(/but the run had blocked .* to "share"/);
    });
  });

  it('cannot be confused with those to a service of the same name', async () => {
    const { exitCode, stderr } = await connect('real', []);
    expect(exitCode, stderr).toBe(254);
    expect(stderr).toContain(`both the service "real" and the container "${NAME}"`);
  });
});
