/** A leak that clients notice only after ten coincidences of two faults. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const SERVICE = fileURLToPath(new URL('../fixtures/leaking-service/target.mjs', import.meta.url));
const SOAK = `soak ${SERVICE} --on sim --recipe repeated-faults --seeds 2`;

it('the first seed of repeated-faults empties the pool, which nine repetitions do not', async () => {
  const user = new InProcessUser();
  const { valid, seeds } = await user.runJson(`${SOAK} --set leaks=true`);
  expect(valid).toBe(false);
  const { reproduce, reasons, traceHash } = seeds.at(-1);
  expect(reasons[0]).toMatch(/^availability: /);
  const rerun = async (command: string) => {
    const words = command.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", ''));
    return JSON.parse((await user.runHere([...words.slice(3), '--json', '--no-report'])).stdout);
  };
  expect(await rerun(reproduce)).toMatchObject({ traceHash });
  const shorter = reproduce
    .replaceAll('repeat: 20', 'repeat: 9')
    .replace(/ --recovery \d+/, ' --recovery 30');
  // The one slot that is left rejects some requests, so the verdict may be unknown.
  expect([true, 'unknown']).toContain((await rerun(shorter)).valid);
});

it('the service without the leak is valid', async () => {
  expect(await new InProcessUser().runJson(SOAK)).toMatchObject({ valid: true, warnings: [] });
});
