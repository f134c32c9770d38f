import path from 'node:path';
import { expect, it } from 'vitest';
import { register } from '../../../test/cli/faulty-register.ts';
import { User } from '../../../test/cli/user.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { quietContext } from '../context.ts';
import { budgetedRun } from './budgeted-seed.ts';

it.each([
  ['stops a run whose operation has waited briefly', 2000, true],
  ['spares a run whose operation has outlasted the recovery period', 20_000, undefined],
])('the end of the budget %s', async (_, waitedMs, interrupted) => {
  // The node drops one request, and its log line ends the budget while the only client is waiting.
  const target = register(`env.after(${waitedMs}, () => env.log({ name: 'cut-off' })); return;`);
  const user = new User({ 't.mjs': target.replace("writeFileSync('started', '');", '') });
  const cutOff = new AbortController();
  const timer = {
    start: () => false,
    cutOff: () => cutOff.signal,
    overrun: () => new AbortController().signal,
    add() {},
    isOverdue: () => false,
  };
  const quiet = quietContext();
  const onLog = (line) => void (JSON.stringify(line).includes('cut-off') && cutOff.abort());
  const scenario = await resolveScenario({
    target: path.join(user.dir, 't.mjs'),
    seed: 1,
    concurrency: 1,
    rate: 20,
    timeLimitS: 60,
    opTimeoutS: 30,
  });
  const request = { scenario, runsDir: path.join(user.dir, 'runs'), report: false };
  const { result } = await budgetedRun(request, timer, { ...quiet, observer: { ...quiet.observer, onLog } });
  expect([cutOff.signal.aborted, result.evidence.interrupted]).toEqual([true, interrupted]);
});
