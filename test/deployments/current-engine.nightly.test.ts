/** Runs on a current Docker engine with containerd's image store, which this file starts for itself. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { isDebian, privateDirectory } from '../../.ci/packages.mjs';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { nodeImage } from '../../src/deployments/docker/image.ts';
import { findImage, importArchive } from '../../src/deployments/images/archive.ts';
import { importFromEngine } from '../../src/deployments/images/engine.ts';
import { HOST_ARCHITECTURE } from '../../src/deployments/images/platform.ts';
import { OciLayout, scratchFile, tarOf } from '../../src/deployments/images/testing/archives.ts';
import { COMMAND, User } from '../cli/user.ts';
import { CAN_RUN, title } from '../compose/compose-user.ts';
import { PREPARED, project, REDIS, SET, useTinyImages } from '../compose/simulated-project.ts';
import { CURRENT } from '../programs.mjs';
import { scratchDirectory } from '../setup/scratch.ts';

const ROOT = privateDirectory(CURRENT.docker);
const IS_INSTALLED = existsSync(ROOT);
const OBSTACLE = isDebian() ? 'it is not installed' : 'the host is not Debian';
const TITLE = title(`a current engine${IS_INSTALLED ? '' : `: NOT TESTED, ${OBSTACLE}`}`);
const TIMEOUT_MS = 600_000;
/** The engine has its own network and /run, so it leaves the rules and the containerd of any other alone. */
const START = `mount -t tmpfs tmpfs /run && ip link set lo up && echo '{}' >daemon.json &&
exec dockerd --config-file daemon.json --host "$DOCKER_HOST" --data-root "$PWD/data" --bridge none \
  --feature containerd-snapshotter`;

describe.runIf(CAN_RUN && IS_INSTALLED)(TITLE, { timeout: TIMEOUT_MS }, () => {
  let daemon: ReturnType<typeof execa> | undefined;

  beforeAll(async () => {
    // The new engine has no route to a registry or to packages, so the machine's engine builds the image.
    const builder = await connectEngine();
    const image = builder.getImage(await nodeImage(builder, () => {}));
    const archive = await useTinyImages();
    const cwd = scratchDirectory('engine-');
    vi.stubEnv('DOCKER_HOST', `unix://${path.join(cwd, 'socket')}`);
    // Docker 29 rejects the older versions of the API by default.
    const env = {
      PATH: `${ROOT}/usr/sbin:${ROOT}/usr/bin:${process.env.PATH}`,
      DOCKER_MIN_API_VERSION: '1.44',
    };
    daemon = execa('unshare', ['--net', '--mount', 'sh', '-c', START], {
      cwd,
      env,
      reject: false,
      forceKillAfterDelay: false,
    });
    const engine = await Promise.race([
      vi.waitFor(() => connectEngine(), { timeout: 120_000, interval: 500 }),
      daemon.then(({ stderr }) => expect.fail(`the engine has exited: ${stderr}`)),
    ]);
    expect(Number.parseInt((await engine.version()).Version, 10)).toBeGreaterThanOrEqual(28);
    for (const each of [await image.get(), archive])
      expect(await text(await engine.loadImage(each))).toContain('Loaded image');
  }, TIMEOUT_MS);

  afterAll(async () => {
    daemon?.kill();
    await daemon;
  }, TIMEOUT_MS);

  /** Only the engine's network namespace has routes to its containers. */
  async function expectValidUnderFaults(
    user: User,
    words: string,
    node: string,
    peer: string,
  ): Promise<void> {
    const faults = [
      { at: 1, for: 1, fault: 'partition', from: peer, to: node },
      { at: 3, for: 1, fault: 'pause', on: node },
      { at: 5, for: 1, fault: 'kill', on: node },
    ];
    user.write('faults.yaml', JSON.stringify(faults));
    const args = `test ${words} --schedule faults.yaml -t 8 -r 20 --seed 1 --no-report`.split(' ');
    const inside = ['--target', `${daemon!.pid}`, '--net', process.execPath, COMMAND];
    const { stdout } = await execa('nsenter', [...inside, ...args], { cwd: user.dir });
    expect(stdout).toMatch(/^VALID/m);
    expect(stdout.match(/1 fault took effect/g), stdout).toHaveLength(faults.length);
    expect(await (await connectEngine()).listContainers({ all: true })).toEqual([]);
  }

  // Two followers exchange no packets, so only a partition from both peers is sure to have an effect.
  it('runs Raft', () => expectValidUnderFaults(new User(), 'raft --on docker --nodes 3', 'n1', 'n2+n3'));

  it('runs a Compose project with pre_start steps', async () => {
    const store = { ...REDIS, command: '--appendonly yes --appendfsync always', expose: [6379] };
    const options = { clientService: 'store', clients: { set: { ...SET.set, check: false } } };
    const user = project({ services: { app: PREPARED, store }, volumes: { out: {} }, options });
    await expectValidUnderFaults(user, 'compose.yaml --on compose', 'store', 'clients');
  });

  it('is not asked again for an image of which only the index is new, and saves its digest', async () => {
    const engine = await connectEngine();
    const tag = 'localhost/rebuilt:1';
    const onProgress = vi.fn();
    for (const build of ['first', 'second']) {
      const layout = new OciLayout();
      const manifest = await layout.manifest({ layers: [[{ name: 'file' }]] });
      const platform = { os: 'linux', architecture: HOST_ARCHITECTURE };
      const index = layout.index([{ ...manifest, platform, annotations: { build } }]);
      await text(await engine.loadImage(scratchFile(await tarOf(layout.members({ [tag]: index })))));
      expect((await engine.getImage(tag).inspect()).Id).toBe(index.digest);
      const image = await importFromEngine(tag, { onProgress });
      const pinned = `${tag}@${index.digest}`;
      const saved = scratchFile(await buffer(await engine.getImage(pinned).get()));
      expect(findImage(await importArchive(saved), pinned)!.id).toBe(image!.id);
    }
    expect(onProgress.mock.calls.flat().filter((line) => line.startsWith('reading'))).toHaveLength(1);
  });
});
