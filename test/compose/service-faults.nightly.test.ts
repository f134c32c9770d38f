/** Limits, clocks and disks on Compose: their lease, and images that do not allow them. */
import { describe, expect, it, vi } from 'vitest';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { DIRECTORY_LABEL } from '../../src/deployments/docker/labels.ts';
import { User } from '../cli/user.ts';
import {
  buildRedisImage,
  CAN_RUN,
  EXAMPLE,
  historyText,
  IDLE,
  leftovers,
  RUN_MS_MAX,
  start,
  title,
} from './compose-user.ts';

const OWN = { cpus: 0.9, mem_limit: '300m', restart: 'always' };
const TEST = 'test compose.yaml --schedule faults.yaml --recovery 1 --no-report';

describe.runIf(CAN_RUN)(title('limits'), { timeout: RUN_MS_MAX }, () => {
  it("return to the service's own when the control process stops", async () => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { plain: IDLE, limited: { ...IDLE, ...OWN } } }),
      'faults.yaml': `
        - { at: 0.1, fault: cpu, on: [plain, limited], for: 100, cpus: 0.5 }
        - { at: 0.2, fault: memory, on: [plain, limited], for: 100, limit: 200MiB }`,
    });
    const engine = await connectEngine();
    const limits = async () => {
      const all = await engine.listContainers();
      const own = all.filter(({ Labels }) => Labels[DIRECTORY_LABEL]?.startsWith(user.dir));
      const [plain, limited] = await Promise.all(
        ['plain', 'limited'].map(async (name) => {
          const { Id } = own.find(({ Names }) => Names[0].endsWith(`-${name}`));
          return (await engine.getContainer(Id).inspect()).HostConfig;
        }),
      );
      return [plain.CpuQuota, plain.Memory, limited.NanoCpus, limited.Memory];
    };
    const run = start(user, `${TEST} -t 101`);
    try {
      await vi.waitFor(() => expect(historyText(user)).toContain('limitsBytes'), RUN_MS_MAX / 2);
      expect(await limits()).toEqual([50_000, 200 * 2 ** 20, 0.5e9, 200 * 2 ** 20]);
      run.kill('SIGSTOP');
      const own = [-1, (await engine.info()).MemTotal, 0.9e9, 300 * 2 ** 20];
      await vi.waitFor(async () => expect(await limits()).toEqual(own), { timeout: 50_000, interval: 500 });
    } finally {
      run.kill('SIGCONT');
      run.kill('SIGINT');
      await run;
    }
    expect(await leftovers(user)).toEqual([]);
  });
});

describe.runIf(CAN_RUN)(title('a full disk and a wrong clock'), { timeout: RUN_MS_MAX }, () => {
  it('heal when the control process stops, and nothing is left when it is killed', async () => {
    const script = `setInterval(() => {
      let disk = 'free';
      try { fs.appendFileSync('/data/log', 'x'.repeat(2000)); } catch { disk = 'full'; }
      console.log(disk, Date.now() - performance.timeOrigin > 3e6 ? 'wrong' : 'right');
    }, 200)`;
    const user = new User({
      'compose.yaml': JSON.stringify({
        services: { db: { ...IDLE, command: ['node', '-e', script], volumes: ['/data'] } },
      }),
      'faults.yaml': `
        - { at: 2, fault: disk-full, on: [db], for: 100 }
        - { at: 2.1, fault: clock, on: [db], for: 100, offset: 3600s }`,
    });
    const engine = await connectEngine();
    const until = (expected: string) =>
      vi.waitFor(
        async () => {
          const { Id } = (await engine.listContainers()).find(
            ({ Names, Labels }) => Labels[DIRECTORY_LABEL]?.startsWith(user.dir) && Names[0].endsWith('-db'),
          );
          expect(String(await engine.getContainer(Id).logs({ stdout: true, tail: 1 }))).toContain(expected);
        },
        { timeout: RUN_MS_MAX / 3, interval: 500 },
      );
    const run = start(user, `${TEST} -t 103`);
    try {
      await until('full wrong');
      run.kill('SIGSTOP');
      await until('free right');
    } finally {
      run.kill('SIGKILL');
    }
    await vi.waitFor(async () => expect(await leftovers(user)).toEqual([]), {
      timeout: 60_000,
      interval: 500,
    });
  });
});

describe.runIf(CAN_RUN)(title('clock faults are rejected by name'), { timeout: RUN_MS_MAX }, () => {
  it('for an image without glibc', async () => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { bare: { build: '.' } } }),
      Dockerfile: 'FROM scratch\nCOPY compose.yaml /\nCMD ["/server"]\n',
    });
    const { exitCode, stderr } = await start(user, 'test compose.yaml -w test-commands --nemesis clock');
    expect(stderr).toMatch(/glibc 2.34 or later, which is not in the image of bare/);
    expect([exitCode, await leftovers(user)]).toEqual([254, []]);
  });

  it('for a program that libfaketime breaks', async () => {
    await buildRedisImage();
    const user = new User({});
    const words = `test ${EXAMPLE}/compose.yaml --nemesis clock --set startTimeoutS=20`;
    const { exitCode, stdout, stderr } = await start(user, words);
    expect(stderr, stdout).toMatch(/clashes with a library, such as jemalloc, of redis/);
    expect([exitCode, await leftovers(user)]).toEqual([254, []]);
  });
});
