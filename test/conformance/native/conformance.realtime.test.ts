/** Each case of each program in `programs/` prints the same on real Linux and in the simulator. */
import { readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CAN_RUN_GUESTS, Scratch, simulate, withGuests } from './guest.ts';

const PROGRAMS = fileURLToPath(new URL('programs', import.meta.url));
const HAS_IPV6 = networkInterfaces().lo?.some(({ address }) => address === '::1') === true;
const scratch = new Scratch();
afterAll(() => scratch.remove());

for (const file of readdirSync(PROGRAMS).filter((name) => name.endsWith('.c'))) {
  const lacksIpv6 = file === 'ipv6.c' && !HAS_IPV6;
  const title = `as on Linux, ${file}${lacksIpv6 ? ': NOT TESTED, the host has no IPv6' : ''}`;
  describe.runIf(CAN_RUN_GUESTS && !lacksIpv6)(withGuests(title), () => {
    const source = readFileSync(path.join(PROGRAMS, file), 'utf8');
    let program = '';
    beforeAll(() => {
      program = scratch.compile(path.basename(file, '.c'), source, PROGRAMS);
    });

    it.each(source.match(/(?<=^CASE\()\w+/gm))('%s', (name) => {
      const real = scratch.run([program, name]);
      expect(real.stdout).toMatch(/\ndone\n$/);
      expect(simulate([program, name])).toEqual(real);
    });
  });
}
