/** Two services on a network whose IPv6 their Compose file does not declare. */
import { randomBytes } from 'node:crypto';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { CAN_RUN, evidenceOf, IDLE, leftovers, RUN_MS_MAX, start, title } from './compose-user.ts';

const NAME = `faultline-test-${randomBytes(4).toString('hex')}`;
/** Sends datagrams to its peer only over IPv6, so a partition can drop no other packet between the two. */
const PEER = `const socket = require('dgram').createSocket('udp6').on('error', () => {}).bind(7000);
require('http').createServer((_, response) => response.end()).listen(8080);
setInterval(() => socket.send('x', 7000, process.argv[1], () => {}), 50);`;

function dualStackUser(): User {
  const service = (peer: string) => ({ ...IDLE, command: ['node', '-e', PEER, peer], ports: ['8080'] });
  const services = { left: service('right'), right: service('left') };
  const networks = { default: { name: NAME, external: true } };
  return new User({
    'compose.yaml': JSON.stringify({ services, networks, 'x-faultline': { share: [NAME] } }),
  });
}

describe.runIf(CAN_RUN)(title('a network with IPv6'), { timeout: RUN_MS_MAX }, () => {
  beforeAll(async () => {
    const subnet = `fd00:${NAME.slice(-8, -4)}:${NAME.slice(-4)}::/64`;
    await execa('docker', ['network', 'create', '--internal', '--ipv6', '--subnet', subnet, NAME]);
    return () => execa('docker', ['network', 'rm', NAME]);
  }, RUN_MS_MAX);

  it('is cut by a partition', async () => {
    const user = dualStackUser();
    const options = '--nemesis partition --nemesis-interval 1 -t 3 --recovery 2 --seed 1 --no-report';
    const { exitCode, stdout, stderr } = await start(user, `test compose.yaml ${options}`);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(evidenceOf(user, 'stop-partition').some(({ packetsDropped }) => packetsDropped > 0)).toBe(true);
  });

  it('rejects a fault that covers only IPv4', async () => {
    const user = dualStackUser();
    const { exitCode, stderr } = await start(user, 'test compose.yaml --nemesis packet -t 3 --no-report');
    expect([exitCode, stderr]).toEqual([
      254,
      expect.stringContaining(`IPv6 addresses on the network "${NAME}"`),
    ]);
    expect(await leftovers(user)).toEqual([]);
  });
});
