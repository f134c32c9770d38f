/** Runs the commands that each release recorded, on a copy of that release's project. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { baseline, COMMITS, copyProject, expectCompatibleJson, type RecordedCommand } from './baseline.ts';

/** The commands of `native` are nightly too, and need Redis and the tracer. */
type Tier = 'unit' | 'integration' | 'realtime' | 'nightly' | 'native';
/** The keys of a baseline's `commands.json`. */
type Group = 'unit' | 'system' | 'nightly' | 'native';

/** This command replays the stored run of 83dc679 that ran on real processes. */
const REAL_REPLAY = 'replay runs/20261226T074112.291Z-volatile-register-seed1';

/**
 * In 0.3.0, the only warning of these commands was about downtime. A single node and randomized faults no
 * longer get that warning, because the user has nothing to change.
 */
const WITHDRAWN_WARNINGS: Readonly<Record<string, readonly string[]>> = {
  '3cd3832b suite suite.yaml -j 1 --night c --previous suites/complete': ['.warnings[]', '.cells[].warnings'],
  '3cd3832b replay runs/20270102T053421.336Z-redis.yaml-set-seed1': ['.warnings[]'],
};

function tierOf(group: Group, { args }: RecordedCommand): Tier {
  if (args === REAL_REPLAY) return 'realtime';
  return group === 'system' ? 'integration' : group;
}

async function expectCompatibleCommand(commit: string, recorded: RecordedCommand): Promise<void> {
  const user = new InProcessUser();
  copyProject(commit, user.dir);
  const { exitCode, stdout, stderr } = await user.run(`${recorded.args} --json`);
  expect(exitCode, stderr).toBe(recorded.exitCode);
  expectCompatibleJson(JSON.parse(stdout), recorded, WITHDRAWN_WARNINGS[`${commit} ${recorded.args}`]);
}

/** Registers a test for each recorded command that belongs to this tier. */
export function testRecordedCommands(tier: Tier): void {
  for (const commit of COMMITS) {
    const groups = baseline<Record<Group, RecordedCommand[]>>(commit, 'commands.json');
    for (const [group, commands] of Object.entries(groups))
      for (const command of commands.filter((each) => tierOf(group as Group, each) === tier))
        it(`${commit}: faultline ${command.args}`, () => expectCompatibleCommand(commit, command));
  }
}
