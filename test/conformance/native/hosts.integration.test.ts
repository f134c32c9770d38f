/** What differs between hosts stays out of the trace hash. replay.nightly.test.ts tests real servers. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CAN_RUN_GUESTS, inWorld, Scratch, withGuests } from './guest.ts';

/** Its first argument moves its heap and its mappings, with calls that do not stop. A second prints them. */
const SOURCE = `
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <unistd.h>
void *identity(void *argument) { return argument; }
int main(int count, char **words) {
  long shift = atol(words[1]) << 20;
  sbrk(shift);
  mmap(0, shift, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  void *shared = mmap(0, 1 << 20, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  void *moved = realloc(malloc(1 << 20), 8 << 20);
  void *segment = shmat(shmget(IPC_PRIVATE, 1 << 20, 0600), 0, 0);
  pthread_t thread;
  pthread_create(&thread, 0, identity, 0);
  pthread_join(thread, 0);
  if (count > 2) printf("%p %p %p %p %p %p", &thread, sbrk(0), shared, moved, segment, thread);
}`;

const scratch = new Scratch();
let program = '';

function run(words, environment) {
  return inWorld({}, (guests) => ({ ...guests.run(words, { environment }), hash: guests.world.trace.hash }));
}

describe.runIf(CAN_RUN_GUESTS)(withGuests('the trace hash'), () => {
  beforeAll(() => {
    program = scratch.compile('addresses', SOURCE);
  });
  afterAll(() => scratch.remove());

  it('has no address', () => {
    const shifted = (size, ...rest) =>
      run([program, `${size}`, ...rest], { PADDING: 'x'.repeat(100 * size) });
    const [near, far] = [1, 64].map((size) => shifted(size, 'print').stdout.split(' '));
    expect(near).toHaveLength(6);
    expect(near.filter((address, i) => address === far[i])).toEqual([]);
    expect(shifted(64)).toEqual(shifted(1));
  });

  it('does not depend on the CPU-specific directories that the dynamic loader tries', () => {
    const withMask = (mask) =>
      run([program, '1'], { LD_LIBRARY_PATH: '/usr/share', GLIBC_TUNABLES: `glibc.cpu.hwcaps=${mask}` });
    expect(withMask('-AVX2,-SSE4_2')).toEqual({ ...withMask(''), exit: { code: 0, signal: null } });
  });

  it('does not depend on CPU features, which are switched off for Go', () => {
    const { stdout } = run(['printenv', 'GODEBUG'], { GODEBUG: 'gctrace=1' });
    expect(stdout).toBe('cpu.all=off,gctrace=1\n');
  });
});
