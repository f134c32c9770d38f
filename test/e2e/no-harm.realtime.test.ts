/** Runs on hosts and in containers, beside the user's own servers and containers. */
import { randomUUID } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { nodeImage } from '../../src/deployments/docker/image.ts';
import { labelsOf } from '../../src/deployments/docker/labels.ts';
import { removeRun } from '../../src/deployments/docker/removal.ts';
import docker from '../../src/deployments/docker.ts';
import { SshHosts, whyNoHosts } from '../deployments/ssh-hosts.ts';
import { titled } from '../titled.ts';
import { FREE_PORT, project } from './port-project.ts';

const noEngine = (await docker.available()).reason;
const noHosts = await whyNoHosts();

it.skipIf(noHosts !== undefined)(
  titled("the user's own server on a port of a host rejects the run", noHosts),
  async () => {
    const there = await SshHosts.start(['n1']);
    onTestFinished(() => there.close());
    const { names, privateKey, knownHosts } = there.hosts;
    // The host's only service is its sshd.
    const port = Number(/:(\d+)$/.exec(names[0])?.[1] ?? 22);
    const on = `--on ssh --ssh-private-key ${privateKey} --known-hosts ${knownHosts} --nodes ${names[0]}`;
    const { exitCode, stderr } = await project([FREE_PORT, port]).run(`test ./t.mjs ${on} -t 1 --no-report`);
    expect(stderr).toContain(`port ${port} of node n1 is already in use`);
    expect(exitCode).toBe(254);
    expect(there.leftovers()).toEqual([]);
  },
);

it.skipIf(noEngine !== undefined)(
  titled("a container of an image that the user committed from a run's container is not the run's", noEngine),
  { timeout: 600_000 },
  async () => {
    const engine = await connectEngine();
    const run = randomUUID().slice(0, 8);
    const Image = await nodeImage(engine, () => {});
    const name = `faultline-${run}-n1`;
    const node = await engine.createContainer({ name, Image, Labels: labelsOf(run, '/nowhere') });
    onTestFinished(() => removeRun(engine, run).then(() => {}));
    const { Id } = await node.commit();
    const own = await engine.createContainer({ Image: Id });
    try {
      expect(await removeRun(engine, run)).toEqual([name]);
      expect((await own.inspect()).Id).toBe(own.id);
    } finally {
      await own.remove().finally(() => engine.getImage(Id).remove({ noprune: true }));
    }
  },
);
