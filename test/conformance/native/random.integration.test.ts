/** `RDRAND` and `RDSEED` replay, and a program that diverges for another reason is named. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { CAN_RUN_GUESTS, inWorld, Scratch, simulate, withGuests } from './guest.ts';

const scratch = new Scratch();
const programs = {};
/** Six results of 64, 32 and 16 bits, each with only the carry flag set. */
const DRAWS = /^((\w{16} 1\n){2}(0{8}\w{8} 1\n){2}(f{12}\w{4} 1\n){2})+$/;

/** Explains the difference between two runs, which read different texts from a file of the host. */
function explanation(program, name, texts = ['id 1', 'id 2']) {
  const file = path.join(scratch.directory, 'input');
  const [a, b] = texts.map((text) => {
    fs.writeFileSync(file, text);
    return inWorld({ nodes: ['n1', 'n2'], recordTrace: true }, (guests) => {
      guests.run(['true']);
      guests.run([program, name, file], { node: 'n2' });
      return guests.world.trace;
    });
  });
  return a.explainDifference(b, a.firstDifference(b));
}

describe.runIf(CAN_RUN_GUESTS)(withGuests('randomness from the CPU'), () => {
  beforeAll(() => {
    const source = fs.readFileSync(new URL('random.c', import.meta.url), 'utf8');
    const builds = { guest: [], static: ['-static', '-s', '-DTABLE'], library: ['-shared', '-fPIC'] };
    for (const [name, flags] of Object.entries(builds))
      programs[name] = scratch.compile(name, source, '.', flags);
  });
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => scratch.remove());

  it.each([
    ['a program', () => [programs.guest, 'draw']],
    ['a stripped static program', () => [programs.static, 'draw']],
    ['a child process', () => [programs.guest, 'fork']],
    ['a library', () => [programs.guest, 'library', programs.library]],
    ['a program that a guest has written', () => ['sh', '-c', `cp ${programs.guest} copy; ./copy draw`]],
    [
      'a library that a guest has written',
      () => ['sh', '-c', `cp ${programs.library} copy; ${programs.guest} library ./copy`],
    ],
  ])('comes from the seed in %s', (_, words) => {
    const [first, again, other] = [1, 1, 2].map((seed) =>
      inWorld({ seed }, (guests) => {
        guests.kernel.files.expose(scratch.directory);
        return guests.run(words()).stdout;
      }),
    );
    expect(first).toMatch(DRAWS);
    expect(again).toBe(first);
    expect(other).not.toBe(first);
  });

  it('leaves the file as it is, and also the same bytes in an operand or in data', () => {
    const before = fs.readFileSync(programs.static);
    expect(simulate([programs.static, 'lookalikes']).stdout).toBe('f0c70f 90f0c70f\n');
    expect(fs.readFileSync(programs.static).equals(before)).toBe(true);
  });

  it("keeps the program's own use of SIGTRAP", () => {
    expect(simulate([programs.guest, 'signals']).stdout).toBe('blocked\nhandled\nhandled\n');
  });

  it('lets another thread end a loop that draws values', () => {
    expect(simulate([programs.guest, 'backoff']).stdout).toBe('done\n');
  });

  describe('a run that diverges', () => {
    it('names the node, the program and the output, and guesses no reason', () => {
      expect(explanation(programs.guest, 'print')).toBe(
        'guest on node n2 diverged: first write("id 1") = 4, then write("id 2") = 4; the reason is not known',
      );
    });

    it('names an earlier call that the trace does not show', () => {
      expect(explanation(programs.guest, 'store')).toContain(
        'diverged: write() = 4 in both runs, but with different data',
      );
    });

    it('names generated code', () => {
      expect(explanation(programs.guest, 'generate')).toContain('possible reason: guest has generated code');
    });

    it('names the file with an instruction that is not trapped', () => {
      expect(explanation(programs.static, 'print')).toMatch(
        /RDSEED in \S+\/static, not trapped because nothing proves/,
      );
      vi.stubEnv('FAULTLINE_TRAP_RDRAND', '0');
      expect(explanation(programs.guest, 'print')).toContain(
        'not trapped because FAULTLINE_TRAP_RDRAND is 0',
      );
    });
  });
});
