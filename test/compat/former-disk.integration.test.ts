/** `fixtures/former-disk` is a regression that 0.2.0 kept. It fails only if a sector can be torn. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const read = (name) => readFileSync(new URL(`fixtures/former-disk/${name}`, import.meta.url), 'utf8');

async function check(server) {
  const regression = JSON.parse(read('torn.json'));
  // Fewer variants than were measured keep the check short.
  regression.baseline.variants.retimed = { failing: 7, runs: 7 };
  const files = {
    'server.mjs': server,
    'target.mjs': read('target.mjs'),
    'torn.json': JSON.stringify(regression),
  };
  const { valid, fix } = await new InProcessUser(files).runJson('test torn.json --no-report');
  return { valid, ...fix };
}

it('a regression that only the disk model has made pass is not called fixed', async () => {
  expect(await check(read('server.mjs'))).toMatchObject({
    valid: 'unknown',
    status: 'inconclusive',
    message: expect.stringContaining('rested on a rule that has been corrected'),
  });
});

it('the same regression is fixed once the program survives a torn sector', async () => {
  const server = read('server.mjs')
    .replace('fs.fsyncSync(fd);', '')
    .replace(
      /fs\.writeSync.*/,
      `fs.writeFileSync('next', JSON.stringify(totals).padEnd(200).repeat(2), { flush: true });
    fs.renameSync('next', 'state');
    fs.fsyncSync(fs.openSync('.'));`,
    );
  expect(await check(server)).toMatchObject({ valid: true, status: 'fixed' });
});
