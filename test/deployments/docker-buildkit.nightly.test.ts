/** The node image is built with BuildKit on an engine that has no classic builder. */
import { expect, onTestFinished, test } from 'vitest';
import { connectEngine, isPodman } from '../../src/deployments/docker/engine.ts';
import { nodeImage } from '../../src/deployments/docker/image.ts';
import docker from '../../src/deployments/docker.ts';

const obstacle =
  (await docker.available()).reason ??
  ((await isPodman(await connectEngine())) ? 'Podman has no BuildKit' : undefined);
const NAME = `the build falls back to BuildKit${obstacle === undefined ? '' : `: NOT TESTED, ${obstacle}`}`;

test.runIf(obstacle === undefined)(NAME, { timeout: 600_000 }, async () => {
  const engine = await connectEngine();
  const buildImage = engine.buildImage.bind(engine);
  const versions = [];
  engine.buildImage = async (context, options) => {
    versions.push(options.version);
    if (options.version === '2') return buildImage(context, options);
    throw Object.assign(new Error('the classic builder has been removed'), { statusCode: 400 });
  };
  // No target installs this package, so the tag is the test's own.
  const image = engine.getImage(await nodeImage(engine, () => {}, { packages: ['hostname'] }));
  onTestFinished(() => image.remove());
  expect(versions).toEqual([undefined, '2']);
  expect((await image.inspect()).Config.Entrypoint).toContain('/opt/faultline/node');
  await expect(nodeImage(engine, () => {}, { packages: ['faultline-missing'] })).rejects.toThrow(
    /^cannot build the node image: .*exit code: 100/,
  );
});
