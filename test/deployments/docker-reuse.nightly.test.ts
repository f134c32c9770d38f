/** The runs of a series share containers, but no data, fault or process, and the series leaves nothing. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RunSeries } from '../../src/core/run-series.ts';
import { execIn } from '../../src/deployments/compose/exec.ts';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { DIRECTORY_LABEL } from '../../src/deployments/docker/labels.ts';
import { findMade } from '../../src/deployments/docker/removal.ts';
import docker from '../../src/deployments/docker.ts';
import type { Capability } from '../../src/index.ts';
import { User } from '../cli/user.ts';
import { titled } from '../titled.ts';
import { EchoCluster, until } from './echo-cluster.ts';

const { available, reason } = await docker.available();
const LONG = { timeout: 600_000 };
const HOUR_MS = 3_600_000;

async function madeUnder(directory: string): Promise<string[]> {
  const made = await findMade(await connectEngine());
  return made.filter(({ labels }) => labels[DIRECTORY_LABEL]?.startsWith(directory)).map(({ name }) => name);
}

describe.runIf(available)(titled('a series of runs in containers', reason), () => {
  it('reuses a container only if it is as new, and has the privileges', LONG, async () => {
    const [engine, series] = [await connectEngine(), new RunSeries()];
    onTestFinished(() => series.close());
    const start = (...needs: Capability[]) =>
      EchoCluster.start({ ...docker, start: (spec) => docker.start({ ...spec, series }) }, needs);
    const first = await start('net.partition', 'process.pause', 'clock.skew');
    const containerIds = async (): Promise<string[]> => {
      const all = await engine.listContainers({ filters: { label: [`${DIRECTORY_LABEL}=${first.runDir}`] } });
      return all.sort((a, b) => a.Names[0]!.localeCompare(b.Names[0]!)).map(({ Id }) => Id);
    };
    const ids = await containerIds();
    await first.ask('n1', 'add');
    await first.ask('n1', 'save');
    const { net, clock, process } = first.cluster.faults;
    await net!.cut([{ from: 'n1', to: 'n2' }]);
    await clock!.bump(['n1'], HOUR_MS);
    await process!.pause(['n3']);
    await first.close();

    const second = await start();
    expect(await containerIds()).toEqual(ids);
    const { count, nowMs } = await second.ask('n1');
    expect(count).toBe(0);
    expect(nowMs - Date.now()).toBeLessThan(HOUR_MS / 2);
    await second.hears('n2', 'n1');
    await second.hears('n3', 'n1');
    const remains = ['touch /tmp/left', 'iptables -A INPUT -p udp -j DROP', 'sleep 600 >/dev/null 2>&1 &'];
    for (const [i, command] of remains.entries())
      await execIn(engine.getContainer(ids[i]!), { Cmd: ['sh', '-c', command] }, 60_000);
    await second.close();

    await (await start()).close();
    const replaced = await containerIds();
    await (await start('net.partition')).close();
    expect(new Set([...ids, ...replaced, ...(await containerIds())]).size).toBe(9);
    await series.close();
    expect(await madeUnder(first.runDir)).toEqual([]);
  });

  it("leaves the host's shared memory alone, although disk faults need its devices", LONG, async () => {
    const file = `/dev/shm/faketime_shm_of_test_${process.pid}`;
    writeFileSync(file, '');
    onTestFinished(() => rmSync(file, { force: true }));
    const series = new RunSeries();
    onTestFinished(() => series.close());
    const deployment = { ...docker, start: (spec) => docker.start({ ...spec, series }) };
    await (await EchoCluster.start(deployment, ['disk.full'])).close();
    expect(existsSync(file)).toBe(true);
  });

  it.each(['SIGINT', 'SIGKILL'] as const)(
    'leaves nothing after %s in its second seed',
    LONG,
    async (signal) => {
      const user = new User();
      const soak = user.start(
        'soak raft --on docker --nodes 1 --nemesis none --rate 20 -t 2 -j 1 --no-report',
      );
      let output = '';
      soak.stderr.on('data', (text) => {
        output += text;
      });
      await until(() => output.includes('run 2 of'));
      expect(await madeUnder(user.dir)).toHaveLength(2);
      soak.kill(signal);
      await soak;
      await until(async () => (await madeUnder(user.dir)).length === 0, 200);
    },
  );
});
