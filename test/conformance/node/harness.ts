/** Runs one Node program to its end, on real Node or in the simulator, each time in an empty directory. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { SimTime } from '../../../src/deployments/sim/time.ts';
import { seedDataDirectory } from '../../../src/runtimes/data-directory.ts';
import { NodeRuntime } from '../../../src/runtimes/node/runtime.ts';
import { REAL_DISK } from '../../../src/runtimes/real-disk.ts';
import { dataDirectory } from '../../../src/sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../../src/sim/kernel/kernel.ts';
import { SimWorld } from '../../../src/sim/world.ts';

export interface Observed {
  readonly stdout: string;
  readonly stderr: string;
  /** The exit code, or the signal that ended it. */
  readonly status: number | string;
}

export async function onRealNode(script: string, args: readonly string[] = []): Promise<Observed> {
  const cwd = mkdtempSync(path.join(tmpdir(), 'faultline-conformance-'));
  try {
    const options = {
      cwd,
      env: { TZ: 'UTC' },
      stdin: 'ignore',
      reject: false,
      stripFinalNewline: false,
    } as const;
    const { stdout, stderr, exitCode, signal } = await execa(process.execPath, [script, ...args], options);
    return { stdout, stderr, status: signal ?? exitCode! };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

export function inSimulator(script: string, args: readonly string[] = [], seed = 1) {
  return launched(['node', script, ...args], { environment: { TZ: 'UTC' }, seed });
}

/** `files` are those of the data directory. */
export async function launched(
  words: readonly string[],
  { environment = {}, projects = [], files = {}, seed = 1 },
) {
  const world = new SimWorld({ seed, nodes: ['n1'] });
  const runtime = new NodeRuntime(new Kernel(world, REAL_DISK));
  const output = { stdout: '', stderr: '' };
  let status: Observed['status'] | undefined;
  seedDataDirectory(world.machine('n1'), files);
  runtime.run(world.spawn(world.machine('n1')), words, {
    environment,
    projects,
    cwd: dataDirectory('n1'),
    onStdout: (text) => {
      output.stdout += text;
    },
    onStderr: (text) => {
      output.stderr += text;
    },
    onExit: ({ code, signal }) => {
      status = signal ?? code!;
    },
  });
  try {
    await new SimTime(world, runtime.turns).runUntil(() => status !== undefined);
  } catch (error) {
    if (error instanceof Error) error.message += `\nOutput so far:\n${output.stdout}${output.stderr}`;
    throw error;
  } finally {
    runtime.kernel.close();
  }
  return { ...output, status: status!, traceHash: world.trace.hash, elapsedMs: world.nowNs / 1e6 };
}
