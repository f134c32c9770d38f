/** Takes a guest environment and scenarios as JSON, and prints a summary of each run. */
import { ENVIRONMENT } from '../../../dist/src/deployments/sim/server.js';
import { resolveScenario } from '../../../dist/src/run/resolve.js';
import { run } from '../../../dist/src/run.js';

const { environment, scenarios } = JSON.parse(process.argv[2]);
Object.assign(ENVIRONMENT, environment);
const runs = {};
for (const input of scenarios) {
  const { trace, counts, faults, reasons } = await run({ scenario: await resolveScenario(input) });
  runs[input.seed] = { hash: trace.hash, ok: counts.ok, faults: faults.length, reasons };
}
console.log(JSON.stringify(runs));
