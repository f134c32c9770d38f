/** Faults heal and nothing is left behind, however the control process ends. */
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { User } from '../cli/user.ts';
import { until } from '../deployments/echo-cluster.ts';
import {
  buildRedisImage,
  CAN_RUN,
  EXAMPLE,
  historyText,
  leftovers,
  RUN_MS_MAX,
  start,
  title,
} from './compose-user.ts';

const STACK = `test ${EXAMPLE}/compose.yaml -w test-commands --concurrency 1 --no-report --recovery 1`;
const FAULTS = {
  'faults.yaml':
    '- { at: 0, fault: partition, on: [redis], for: 200 }\n- { at: 0, fault: pause, on: [api], for: 200 }',
};

const docker = async (...args: string[]) => (await execa('docker', args)).stdout;
const containerOf = async (user: User, name: string) =>
  (await leftovers(user)).find((each) => each.endsWith(`-${name}`));
const isFaulty = (user: User) =>
  ['start-partition', 'pause'].every((f) => new RegExp(`"info".*"f":"${f}"`).test(historyText(user)));

async function isRunning(user: User, name: string): Promise<boolean> {
  const container = await containerOf(user, name);
  return (
    container !== undefined && (await docker('inspect', '-f', '{{.State.Running}}', container)) === 'true'
  );
}

/** The moments at which a run is killed, one for each phase. */
const MOMENTS: readonly (readonly [string, (user: User) => boolean | Promise<boolean>])[] = [
  [
    'while Compose creates the project',
    async (user) => (await leftovers(user)).some((name) => name.endsWith('_default')),
  ],
  ['while the sidecars start', (user) => isRunning(user, 'redis-faultline')],
  ['while Compose waits for a dependency', (user) => isRunning(user, 'redis')],
  ['while a test command runs', (user) => historyText(user).includes('parallel_driver')],
  ['during a partition and a pause', isFaulty],
];

describe.runIf(CAN_RUN)(title('a Compose project'), { timeout: RUN_MS_MAX }, () => {
  beforeAll(buildRedisImage, RUN_MS_MAX);

  // One nemesis per run: a slow kill can use up the whole time limit, and the other would never get its turn.
  it.each([
    ['kill', 1],
    ['pause', 2],
  ])('leaves nothing after a run with the nemesis %s', async (nemesis, seed) => {
    const user = new User();
    const { exitCode, stdout, stderr } = await start(
      user,
      `${STACK} -t 2 --nemesis ${nemesis} --nemesis-interval 0.3 --seed ${seed}`,
    );
    expect(exitCode, stdout + stderr).toBe(0);
    expect(await leftovers(user)).toEqual([]);
  });

  it.each(MOMENTS)('leaves nothing after a run that is killed %s', async (_, hasCome) => {
    const user = new User(FAULTS);
    const run = start(user, `${STACK} -t 200 --schedule faults.yaml`);
    await until(() => hasCome(user));
    run.kill('SIGKILL');
    expect((await run).signal).toBe('SIGKILL');
    await until(async () => (await leftovers(user)).length === 0);
    expect(await leftovers(user)).toEqual([]);
  });

  it('heals a partition and a pause when the lease expires, and is removed after Ctrl-C', async () => {
    const user = new User(FAULTS);
    const run = start(user, `${STACK} -t 200 --schedule faults.yaml`);
    onTestFinished(() => void run.kill('SIGKILL'));
    await until(() => isFaulty(user));
    const [api, sidecar] = [await containerOf(user, 'api'), await containerOf(user, 'redis-faultline')];
    const faults = async () => [
      (await docker('inspect', '-f', '{{.State.Paused}}', api!)) === 'true',
      (await docker('exec', sidecar!, 'iptables', '-S')).includes('-j DROP'),
    ];
    expect(await faults()).toEqual([true, true]);
    run.kill('SIGSTOP');
    await until(async () => !(await faults()).includes(true));
    run.kill('SIGCONT');
    run.kill('SIGINT');
    expect((await run).exitCode).toBe(2);
    expect(await leftovers(user)).toEqual([]);
  });
});
