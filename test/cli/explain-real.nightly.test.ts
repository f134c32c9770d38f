/** `faultline explain` on a real server that loses its data when it is killed. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { scheduleJson } from '../../src/text/shrink-schedule.ts';
import type { DiagramRow } from '../../src/views/report.ts';
import { User } from './user.ts';

const TIMEOUT_MS = 1_200_000;
const example = (name: string) =>
  readFileSync(new URL(`../../examples/http-service/${name}`, import.meta.url), 'utf8');
/** The Node runtime rejects child processes, and the target allows no other, so `explain` needs reruns. */
const SPAWN = "import { execFileSync } from 'node:child_process'; execFileSync('true');\n";

type Explained = ReturnType<typeof scheduleJson> & { readonly around: readonly DiagramRow[] };

it('finds the fault that it needs, as a schedule that `test` replays', { timeout: TIMEOUT_MS }, async () => {
  const user = new User({
    'target.ts': example('target.ts').replace('({ run: ', '({ nativeFallback: false, run: '),
    'server.mjs': SPAWN + example('server.mjs').replace("renameSync('registers.new', 'registers.json');", ''),
    'faults.yaml':
      '- { at: 0.5, fault: pause, on: n1, for: 0.2 }\n- { at: 2, fault: kill, on: n1, for: 0.2 }\n',
  });
  const load = '--rate 30 --ops-per-key 10000 --key-count 8 -t 3 --recovery 8 --op-timeout 2 --seed 1';
  expect(await user.runJson(`test ./target.ts --schedule faults.yaml ${load} --no-report`)).toMatchObject({
    valid: false,
  });
  const [original] = user.runs();

  const { schedule, around } = (await user.runJson('explain latest')) as unknown as Explained;
  expect(schedule.faults).toMatchObject([{ fault: 'kill', on: ['n1'], without: { failing: 0 } }]);
  expect(schedule.rate.failing).toBeGreaterThan(0);
  expect(around.map(({ text }) => text).join('\n')).toMatch(/^read key \d+ at n1$/m);
  expect(user.runs()).toHaveLength(2);
  expect(user.read('runs/latest/report.html')).toContain('with only the kill fault on n1');
  expect(schedule.reproduce).toContain(`--schedule runs/${original}/schedule.yaml`);

  const replayed = await user.runJson(
    `${schedule.reproduce.replace('npx --no-install faultline ', '')} --no-report`,
  );
  expect(replayed.faults).toMatchObject([{ f: 'kill', nodes: ['n1'] }]);
});
