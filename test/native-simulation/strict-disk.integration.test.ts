/** Shrinking says when a native program fails only on the `posix` disk. */
import { execFileSync } from 'node:child_process';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { sample } from '../tiers.ts';
import { needing } from './project.ts';

/** A set in one file. It never syncs the file's directory, and syncs the file only if it has an argument. */
const SERVER = `
#include <fcntl.h>
#include <netinet/in.h>
#include <unistd.h>
int main(int count) {
  static char text[65536];
  int file = open("set", O_RDWR | O_CREAT | O_APPEND, 0600), listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(7000)};
  bind(listener, (void *)&address, sizeof address);
  listen(listener, 16);
  for (int client, length; (client = accept(listener, 0, 0)) >= 0; close(client)) {
    if ((length = recv(client, text, 64, MSG_WAITALL)) < 0) continue;
    write(file, text, length);
    if (count > 1) fsync(file);
    send(client, text, pread(file, text, sizeof text, 0), MSG_NOSIGNAL);
    send(client, "ok", 2, MSG_NOSIGNAL);
  }
}`;

const target = (run) => `
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
const invoke = (host) => async ({ f, value }) => {
  const reply = await text(connect(7000, host).end(f === 'add' ? \`<\${value}>\` : ''));
  if (!reply.endsWith('ok')) return { type: 'info' };
  const elements = [...reply.matchAll(/<(\\d+)>/g)].map(([, n]) => Number(n));
  return { type: 'ok', value: f === 'add' ? value : [...new Set(elements)] };
};
export default {
  name: 'file-set', nodeCount: 1, ports: [7000], install: { from: import.meta.dirname },
  command: () => ({ run: ${JSON.stringify(run).replace('"@server"', "import.meta.dirname + '/server'")}, disk: 'posix' }),
  clients: { set: ({ host }) => ({ invoke: invoke(host) }) },
};`;

const { title, ...options } = needing('a lost write on the strict disk', []);

describe(title, options, () => {
  const user = new InProcessUser({
    'syncs.mjs': target(['./server', 'sync']),
    'never-syncs.mjs': target(['./server']),
    'elsewhere.mjs': target(['sh', '-c', 'cd /tmp && exec "$0"', '@server']),
  });
  beforeAll(
    () => void execFileSync('cc', ['-w', '-o', 'server', '-x', 'c', '-'], { cwd: user.dir, input: SERVER }),
  );

  async function shrunk(file) {
    const faults = '--nemesis power --nemesis-interval 0.2 -t 2 --recovery 1 --rate 10 --concurrency 1';
    // Which seeds fail depends on the host's C library.
    let found = { exitCode: 0, stdout: '', stderr: '' };
    for (let seed = 1; seed <= 40 && found.exitCode === 0; seed++)
      found = await user.run(
        `test ./${file} --on sim --test-first-start ${faults} --seed ${seed} --no-report`,
      );
    expect(found.stdout, found.stderr).toMatch(/^INVALID[\s\S]*lost/m);
    return (await user.run('shrink runs/latest --jobs 1 --no-report')).stdout;
  }

  const POWER = '--on sim --nemesis power --nemesis-interval 0.2 -t 2 --recovery 1 --rate 20 --seed 1';

  it('is found outside the data directory too', async () => {
    const { stdout } = await user.run(`test ./elsewhere.mjs ${POWER} --no-report`);
    expect(stdout).toMatch(/^INVALID[\s\S]*lost/m);
  });

  it('leaves the verdict unknown if the nodes share their data, so that no fault reaches it', async () => {
    const { stdout, exitCode } = await user.run(`test ./elsewhere.mjs ${POWER} --nodes 2 --no-report`);
    expect(stdout).toMatch(/node n\d shares \/tmp\/set with another node, so no disk fault reaches it/);
    expect(exitCode, stdout).toBe(2);
  });

  const cases = [
    [
      'needs it if only the name was not synced',
      'syncs.mjs',
      /needs? the strict disk model.* 0\/20 reruns fail/,
    ],
    ['does not if the data was not synced', 'never-syncs.mjs', /^Shrunk to 1 fault.* of failure\.$/m],
  ];
  it.each(sample(cases, 1))('%s', async (_, file, expected) => expect(await shrunk(file)).toMatch(expected));
});
