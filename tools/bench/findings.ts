/**
 * The time and reliability of reproducing the published anomalies of third-party servers. Each file in
 * `targets/external/NAME/findings` and `controls` runs three times through the CLI.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { PROJECT } from '../paths.ts';
import { type Bench, median, type Row } from './main.ts';

const TIMES = 3;
const SERVERS = path.join(PROJECT, 'targets/external');
/** The expected exit codes. */
const RIGHT: Readonly<Record<string, number>> = { findings: 1, controls: 0 };

const bench: Bench = {
  about:
    'Published findings and their controls: how many of three runs have the expected verdict, and the seconds from the ' +
    'command to the verdict, the start of the servers and all.',
  async measure() {
    return Object.entries(RIGHT).flatMap(([directory, exitCode]) =>
      readdirSync(SERVERS).flatMap((server) => {
        const own = path.join(SERVERS, server, directory);
        const files = existsSync(own) ? readdirSync(own) : [];
        return files.map((file) => rowOf(path.join(own, file), exitCode));
      }),
    );
  },
};
export default bench;

function rowOf(file: string, exitCode: number): Row {
  const runs = Array.from({ length: TIMES }, () => {
    const startMs = performance.now();
    const command = [path.join(PROJECT, 'dist/src/cli.js'), 'test', '--config', file, '--no-report'];
    const { status } = spawnSync(process.execPath, command, { cwd: PROJECT, stdio: 'ignore' });
    return { isRight: status === exitCode, seconds: (performance.now() - startMs) / 1000 };
  });
  return {
    what: path.relative(SERVERS, file),
    figures: {
      right: runs.filter(({ isRight }) => isRight).length,
      s: median(runs.map((run) => run.seconds)),
    },
  };
}
