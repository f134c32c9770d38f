/** The nemesis `stall` opens a race window of a few system calls, and its failures name the function. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { needing } from './project.ts';

/**
 * A set in one file, which a second thread or process rewrites five times a second. Without `LOCKS`, the
 * rewrite loses what is added between its `read` and its `rename`. That takes microseconds.
 */
const SERVER = `
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/file.h>
#include <unistd.h>
#define NAMED __attribute__((noinline))
static int lock(void) {
  int fd = open("lock", O_RDWR | O_CREAT, 0600);
  if (LOCKS) flock(fd, LOCK_EX);
  return fd;
}
NAMED void rewrite_set(void) {
  static char text[65536];
  int held = lock(), old = open("set", O_RDONLY | O_CREAT, 0600), length = read(old, text, sizeof text);
  int next = open("next", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  if (LOCKS) lseek(next, 0, SEEK_END);
  write(next, text, length);
  rename("next", "set");
  close(next), close(old), close(held);
}
NAMED void *compactor(void *unused) {
  for (;;) usleep(200000), rewrite_set();
}
int main(int count) {
  static char text[65536];
  pthread_t thread;
  if (count == 1) pthread_create(&thread, 0, compactor, 0);
  else if (fork() == 0) compactor(0);
  int listener = socket(AF_INET, SOCK_STREAM, 0), one = 1;
  struct sockaddr_in address = {AF_INET, htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
  bind(listener, (void *)&address, sizeof address);
  listen(listener, 64);
  for (int client, length; (client = accept(listener, 0, 0)) >= 0; close(client)) {
    if ((length = recv(client, text, 64, MSG_WAITALL)) < 0) continue;
    int held = lock(), file = open("set", O_RDWR | O_CREAT | O_APPEND, 0600);
    write(file, text, length);
    length = pread(file, text, sizeof text, 0);
    close(file), close(held);
    send(client, text, length, MSG_NOSIGNAL);
    send(client, "ok", 2, MSG_NOSIGNAL);
  }
}`;

const BUILDS = { racy: ['-DLOCKS=0'], stripped: ['-DLOCKS=0', '-s'], locking: ['-DLOCKS=1'] };

const target = (...run) => `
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
  command: () => ({ run: ${JSON.stringify(run)} }),
  clients: { set: ({ host }) => ({ invoke: invoke(host) }) },
};`;

const LOAD = '--on sim --recovery 1 --rate 40 --concurrency 2 --seed 1 --no-report';
const AT_RENAME = '--nemesis stall --nemesis-interval 0.4 -t 2 --nemesis-option call=rename,when=before';

const { title, ...options } = needing('stalls of threads', []);

describe(title, options, () => {
  const user = new InProcessUser({
    'racy.mjs': target('./racy'),
    'stripped.mjs': target('./stripped', 'forks'),
    'locking.mjs': target('./locking'),
    'two-stalls.yaml': `
- { at: 0.1, for: 0.1, fault: stall, site: main, duration: 10ms }
- { at: 0.3, for: 0.6, fault: stall, site: rewrite_set, call: rename, when: before, duration: 300ms }`,
  });
  beforeAll(() => {
    for (const [name, flags] of Object.entries(BUILDS))
      execFileSync('cc', ['-w', '-O2', '-pthread', ...flags, '-o', name, '-x', 'c', '-'], {
        cwd: user.dir,
        input: SERVER,
      });
  });
  const stallsOf = (run) =>
    readFileSync(`${run}/history.jsonl`, 'utf8')
      .split('\n')
      .filter((line) => line.includes('"stalls"'))
      .flatMap((line) => JSON.parse(line).value.effect.evidence.byFault)
      .flatMap(({ evidence }) => evidence.stalls ?? []);

  it('finds the race unaided, and replays it', async () => {
    const found = await user.runJson(`test ./racy.mjs ${LOAD} --nemesis stall --nemesis-interval 0.3 -t 6`);
    expect(found.valid).toBe(false);
    expect((await user.run(`replay ${found.run}`)).stdout).toContain(`same trace hash ${found.traceHash}`);
  });

  it('shrinks a failure to the stall that matters, and names its function', async () => {
    const found = await user.runJson(`test ./racy.mjs ${LOAD} --schedule ./two-stalls.yaml -t 1`);
    expect(stallsOf(found.run).map(({ stack }) => stack[0])).toContain('main');
    const { stdout } = await user.run(`shrink ${found.run} --jobs 1 --no-report`);
    expect(stdout).not.toContain('in main');
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /a thread of n1 was stalled for [\d.]+ m?s before rename in rewrite_set \(called from compactor/i,
    );
  });

  it('names a site of a stripped program alike in each run, and stalls one of its processes', async () => {
    const first = await user.runJson(`test ./stripped.mjs ${LOAD} ${AT_RENAME}`);
    const [{ site, stack }] = stallsOf(first.run);
    expect(stack[0]).toMatch(/^stripped\+0x/);
    const aimed = `--nemesis stall --nemesis-option site=${site},when=before,duration=400ms -t 4`;
    const second = await user.runJson(`test ./stripped.mjs ${LOAD} ${aimed} --seed 2`);
    expect(second.valid).toBe(false);
    expect(stallsOf(second.run)[0]).toMatchObject({ site, call: 'rename', stack });
  });

  it.each(['when=before', 'when=after', 'crash=kill'])(
    'leaves the corrected program valid: %s',
    async (option) => {
      const faults = `--nemesis stall --nemesis-interval 0.3 -t 5 --nemesis-option ${option}`;
      const { valid, run } = await user.runJson(`test ./locking.mjs ${LOAD} ${faults}`);
      expect(valid).toBe(true);
      const [name, value] = option.split('=');
      expect(stallsOf(run)).toContainEqual(expect.objectContaining({ [name]: value }));
    },
  );

  it('neither begins nor ends a stall while debug runs a command', async () => {
    const fault = '{at: 0.25, for: 2, fault: stall, site: rewrite_set, duration: 1s, crash: kill}';
    writeFileSync(`${user.dir}/crashing.yaml`, `- ${fault}`);
    const { run } = await user.runJson(`test ./locking.mjs ${LOAD} --schedule ./crashing.yaml -t 3`);
    const [{ atMs }] = stallsOf(run);
    for (const seconds of [(atMs - 10) / 1000, (atMs + 10) / 1000]) {
      const command = ['--exec', 'n1', '--', 'sh', '-c', 'sleep 2; echo survived'];
      const { stdout, stderr } = await user.runHere(['debug', run, '--at', String(seconds), ...command]);
      expect(stdout, stderr).toContain('survived');
    }
  });

  it('waits at as many rare sites as siteCount says', async () => {
    const callsWith = async (count) => {
      const fault = `{at: 0.5, for: 1, fault: stall, site: rewrite_set, siteCount: ${count}, duration: 1ms}`;
      writeFileSync(`${user.dir}/counted.yaml`, `- ${fault}`);
      const { run } = await user.runJson(`test ./locking.mjs ${LOAD} --schedule ./counted.yaml -t 2`);
      return stallsOf(run).map(({ call }) => call);
    };
    expect(await callsWith(1)).toHaveLength(1);
    expect(await callsWith(99)).toEqual(
      expect.arrayContaining(['flock', 'read', 'lseek', 'write', 'rename']),
    );
  });

  it('is not valid if no thread reaches the site', async () => {
    const { exitCode, stdout } = await user.run(`test ./racy.mjs ${LOAD} ${AT_RENAME},site=absent`);
    expect(exitCode).toBe(2);
    expect(stdout.replace(/\s+/g, ' ')).toContain('no thread of a native server reached rename in absent');
  });
});
