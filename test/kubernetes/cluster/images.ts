/** The images that tests run in the confined cluster. Their registry, `local.invalid`, cannot exist. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { PAUSE_IMAGE } from './configuration.ts';
import { ROOT } from './directory.ts';
import { archiveOf, digestOf, type Files, type ImageStore } from './image-store.ts';
import { findProgram } from './requirements.ts';

/** Debian's redis-server, redis-cli, etcd and etcdctl, with sh, node, ip and iptables. */
export const SERVERS_IMAGE = 'local.invalid/servers:1';
const MACHINE_IMAGE = 'local.invalid/machine:1';
const SERVERS_STAGE = `
FROM machine AS servers
RUN apt-get update \\
 && apt-get install -y --no-install-recommends redis-server redis-tools etcd-server etcd-client \\
 && rm -rf /var/lib/apt/lists/*
`;
/** The directories of `dist` that src/deployments/docker/image.ts puts into the node image. */
const COMPILED = ['checkers', 'src', 'targets', 'workloads'];

const dockerfile = () => readFileSync(path.join(ROOT, 'docker/Dockerfile'), 'utf8');

/** Process 1 of each pod, which reaps orphans. */
export function loadPauseImage(store: ImageStore): Promise<void> {
  const files = new Map([['pause', readFileSync(findProgram('catatonit')!)]]);
  return store.add(PAUSE_IMAGE, { files, config: { Entrypoint: ['/pause', '-P'] } });
}

export async function loadServersImage(store: ImageStore): Promise<string> {
  await store.copy(await buildOnMachine(SERVERS_STAGE), SERVERS_IMAGE);
  return SERVERS_IMAGE;
}

/** The stage `node` only copies files, so it is added as one layer, which is much faster than a build. */
export async function loadNodeImage(store: ImageStore): Promise<string> {
  await store.copy(await buildOnMachine(''), MACHINE_IMAGE);
  const files = compiledFiles();
  const Entrypoint = JSON.parse(/ AS node\n.*?^ENTRYPOINT (.*?)$/ms.exec(dockerfile())![1]!);
  const name = `local.invalid/faultline-node:${digestOf(await archiveOf(files)).slice(0, 16)}`;
  await store.add(name, { base: MACHINE_IMAGE, files, config: { Entrypoint, Cmd: null } });
  return name;
}

function compiledFiles(): Files {
  const below = (directory: string) =>
    readdirSync(path.join(ROOT, directory), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.js'))
      .map((name) => path.join(directory, name));
  const names = ['package.json', ...COMPILED.flatMap((name) => below(`dist/${name}`)).sort()];
  return new Map(names.map((name) => [`opt/faultline/${name}`, readFileSync(path.join(ROOT, name))]));
}

/** Builds the first stage of docker/Dockerfile and then these lines. Resolves to the image's id. */
async function buildOnMachine(lines: string): Promise<string> {
  const input = dockerfile().split(/^(?=FROM machine )/m)[0] + lines;
  const options = { input, env: { DOCKER_BUILDKIT: '0' } };
  return (await execa('docker', ['build', '--quiet', '--network=host', '-'], options)).stdout;
}
