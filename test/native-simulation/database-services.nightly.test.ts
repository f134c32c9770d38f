/** Every mistake of the applications in test/fixtures/database-services reaches a client. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { APPLICATIONS, itWithServers } from './database-services.ts';

const FAULTS = '--nemesis kill,power,reset,partition,pause,clock --nemesis-interval 4 -t 10 -r 20';
const names = readdirSync(APPLICATIONS).filter((name) =>
  existsSync(path.join(APPLICATIONS, name, 'target.ts')),
);

describe.each(names)('%s', async (name) => {
  const file = path.join(APPLICATIONS, name, 'target.ts');
  const { default: target, mistakes } = await import(file);
  const { default: aimed } = await import(path.join(APPLICATIONS, name, 'aimed.ts'));
  const run = (options) => new InProcessUser().runHere(`test ${file} --on sim --no-report ${options}`);

  it('has an aimed run for each mistake', () => {
    expect(Object.keys(aimed).sort()).toEqual(Object.keys(mistakes).sort());
  });

  for (const [mistake, [anomaly, options]] of Object.entries(aimed))
    itWithServers(target, `shows ${anomaly} with ${mistake}, and is valid without it`, async () => {
      const wrong = await run(`${options} --set mistake=${mistake}`);
      expect(wrong.stdout, wrong.stderr).toMatch(/^INVALID/);
      expect(wrong.stdout).toMatch(new RegExp(`✗ .*${anomaly}`));
      const correct = await run(options);
      expect(correct.stdout, correct.stderr).toMatch(/^VALID/);
    });

  for (const [index, workload] of Object.keys(target.clients).entries())
    itWithServers(target, `is valid under faults with ${workload}`, async () => {
      const { stdout, stderr } = await run(`-w ${workload} ${FAULTS} -s ${10 + index}`);
      expect(stdout, stderr).toMatch(/^VALID/);
    });
});
