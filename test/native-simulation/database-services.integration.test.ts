/** The applications in test/fixtures/database-services work. The nightly tier runs their mistakes. */
import { expect } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import payments from '../fixtures/database-services/payments/target.ts';
import warehouse from '../fixtures/database-services/warehouse/target.ts';
import { sample } from '../tiers.ts';
import { APPLICATIONS, itWithServers } from './database-services.ts';

for (const target of sample([payments, warehouse], 1))
  itWithServers(target, `${target.name} is valid without a mistake`, async () => {
    const file = `${APPLICATIONS}/${target.name}/target.ts`;
    const test = `test ${file} --on sim -w effects -t 1 -r 10 -s 1 --no-report`;
    const { stdout, stderr } = await new InProcessUser().run(test);
    expect(stdout, stderr).toMatch(/^VALID/);
    expect(stdout).toMatch(/\d+ submissions acknowledged: each took effect once/);
  });
