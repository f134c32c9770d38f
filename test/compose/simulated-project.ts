/** Cheap Compose projects for the simulator, from an archive of tiny images. */
import { chmodSync } from 'node:fs';
import path from 'node:path';
import { vi } from 'vitest';
import { findCompose } from '../../src/deployments/compose/cli.ts';
import { tinyArchive, useScratchCache } from '../../src/deployments/images/testing/tiny-image.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { CAN_RUN_GUESTS, withGuests } from '../conformance/native/guest.ts';

const compose = await findCompose().catch(() => undefined);
export const CAN_SIMULATE = compose !== undefined && CAN_RUN_GUESTS;
const COMMANDS = '/opt/antithesis/test/v1/main';
export const SHORT = '--on sim --seed 1 --time-limit 1 --recovery 1';
export const IDLE = { image: 'tiny', command: ['sleep', 'infinity'] };
export const REDIS = { image: 'store', healthcheck: { test: 'redis-cli ping', interval: '1s' } };
export const SET = { set: { redis: { add: 'SADD s {value}', read: 'SMEMBERS s' } } };

let archive = '';

/** A user with this project. `commands` are shell scripts in a service `tester`. */
export function project({ services, commands, files = {}, options = {}, ...rest }) {
  const tester = { ...IDLE, ...services.tester };
  tester.volumes = [`./commands:${COMMANDS}`, ...(tester.volumes ?? [])];
  const model = { services: { ...services, ...(commands && { tester }) }, ...rest };
  const text = JSON.stringify({ ...model, 'x-faultline': { images: [archive], ...options } });
  const user = new InProcessUser({ 'compose.yaml': text, ...files });
  for (const [name, script] of Object.entries(commands ?? {})) {
    user.write(`commands/${name}`, `#!/bin/sh\n${script}\n`);
    chmodSync(path.join(user.dir, 'commands', name), 0o755);
  }
  return user;
}

export function shell(script) {
  return { image: 'tiny', command: ['sh', '-c', script.replaceAll('$', '$$$$')] };
}

/** A service that stays up only if its steps have run in order, and its tmpfs mounts have their options. */
export const PREPARED = {
  ...shell(
    '[ "$(cat /out/steps)" = "0 own 70 shared" ] && [ -O /own -a -G /own -a ! -k /own -a ! -r /closed ] && exec sleep infinity',
  ),
  user: '70:71',
  environment: { WORD: 'shared' },
  tmpfs: ['/own:uid=70,gid=71,mode=0700'],
  volumes: ['out:/out', { type: 'tmpfs', target: '/closed', tmpfs: { mode: 0o700 } }],
  healthcheck: { test: 'sleep 0.2', interval: '1s' },
  pre_start: [
    {
      command: shell('sleep 1; umask 0; printf "$(id -u) $WORD " >/out/steps').command,
      user: '0',
      environment: { WORD: 'own' },
    },
    { command: shell('echo $(id -u) $WORD >>/out/steps').command },
  ],
};

export function stored(user, run, ...file) {
  return user.read('runs', path.basename(run), ...file);
}

export function withCompose(title) {
  return compose ? withGuests(title) : `NOT TESTED, Compose is not installed: ${title}`;
}

/** Makes the images `tiny` and `store`, which has Redis, in an empty cache. Returns their archive. */
export async function useTinyImages() {
  useScratchCache();
  vi.stubEnv('DOCKER_HOST', 'unix:///nonexistent/engine.sock');
  const programs = ['sh', 'sleep', 'cat', 'id', 'redis-server', 'redis-cli'];
  const entries = [
    { name: 'etc/passwd', content: 'root:x:0:0::/:/bin/sh\napp:x:70:71::/srv/app:/bin/sh\n' },
    { name: 'etc/group', content: 'root:x:0:\napp:x:71:\n' },
    { name: 'data/', uid: 70, gid: 71 },
  ];
  const script =
    '[ -e made ] || { echo "making the data"; : >made; }; exec redis-server --protected-mode no "$@"';
  const store = {
    User: 'app',
    WorkingDir: '/data',
    Volumes: { '/data': {} },
    ExposedPorts: { '6379/tcp': {} },
  };
  archive = await tinyArchive(
    { tags: ['tiny:latest'], programs, entries, config: { Env: ['FROM_IMAGE=1'] } },
    {
      tags: ['store:latest'],
      programs,
      entries,
      config: { ...store, Entrypoint: ['sh', '-c', script, '-'] },
    },
  );
  return archive;
}
