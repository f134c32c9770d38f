/** Short-lived containers of the sidecar image, for work that needs root or another container's namespace. */
import { dirname, join } from 'node:path';
import type { HostConfig, MountSettings } from 'dockerode';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { type Engine, reasonOf, statusOf } from '../docker/engine.ts';
import { inImage } from '../docker/image.ts';
import { DIRECTORY_LABEL, type Labels } from '../docker/labels.ts';
import { COPY_BYTES_MAX, type CopyProblem, type CopyRequest } from './faults/copy-tree.ts';
import { type CopyPlan, realPath, shown } from './isolation/private-mounts.ts';

const KILL_COMMAND = inImage(new URL('./test-commands/kill-command.ts', import.meta.url));
const COPY_COMMAND = inImage(new URL('./faults/copy-command.ts', import.meta.url));
const [FROM, TO] = ['/from', '/to'];

export class HelperContainers {
  readonly #engine: Engine;
  readonly #image: string;
  readonly #labels: Labels;

  constructor(engine: Engine, image: string, labels: Labels) {
    this.#engine = engine;
    this.#image = image;
    this.#labels = labels;
  }

  /** Kills the processes in a container that have the marker in their environment. */
  async killMarked(container: string, marker: string): Promise<void> {
    const CapAdd = ['KILL', 'SYS_PTRACE', 'DAC_OVERRIDE'];
    try {
      await this.#run([KILL_COMMAND, marker], { PidMode: `container:${container}`, CapAdd });
    } catch (error) {
      // A stopped container has no PID namespace to join, and no process to kill.
      if (!(await this.#engine.getContainer(container).inspect()).State.Running) return;
      const message = `a test command in "${container}" could not be killed: ${reasonOf(error)}`;
      throw new FaultlineError('engine-failed', message);
    }
  }

  /** Copies host paths into a new volume, and resolves to its path on the engine's machine. */
  async copy(plan: CopyPlan, volume: string, directory: string): Promise<string> {
    await this.#engine.createVolume({ Name: volume, Labels: { ...this.#labels } });
    const sources: string[] = [];
    for (const path of plan.sources)
      if (!plan.missing.includes(path) || (await this.#exists(path))) sources.push(path);
    // A project often mounts its own directory, which has the stored runs.
    const runs = dirname(realPath(this.#labels[DIRECTORY_LABEL]!));
    const empty = sources.includes(runs) ? plan.empty : [...plan.empty, runs];
    const request: CopyRequest = { ...plan, sources, empty, from: FROM, to: TO };
    const { exitCode, output } = await this.#run([COPY_COMMAND, JSON.stringify(request)], {
      Mounts: [...sources.map(readOnly), { Type: 'volume', Source: volume, Target: TO }],
      CapAdd: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID'],
      SecurityOpt: ['label=disable'],
    }).catch((error: unknown) => {
      if (statusOf(error) !== 400) throw error;
      return { exitCode: 1, output: reasonOf(error) };
    });
    const problem = exitCode === 0 ? (JSON.parse(output) as CopyProblem | string | null) : output;
    if (typeof problem === 'string')
      throw new BadInputError('cannot-copy', `the bind mounts could not be copied: ${problem}`);
    if (problem !== null) throw copyError(problem, realPath(directory));
    return (await this.#engine.getVolume(volume).inspect()).Mountpoint;
  }

  /** The engine may be on another machine, which has paths that ours lacks. */
  async #exists(path: string): Promise<boolean> {
    try {
      await (await this.#create([], { Mounts: [readOnly(path)] })).remove();
      return true;
    } catch (error) {
      if (/does not exist|no such file/i.test(reasonOf(error))) return false;
      throw error;
    }
  }

  #create(args: readonly string[], config: HostConfig) {
    return this.#engine.createContainer({
      Image: this.#image,
      Entrypoint: ['node', ...args],
      Labels: { ...this.#labels },
      // With a terminal, the log is plain text.
      Tty: true,
      HostConfig: {
        NetworkMode: 'none',
        CapDrop: ['ALL'],
        LogConfig: { Type: 'json-file', Config: {} },
        ...config,
      },
    });
  }

  async #run(args: readonly string[], config: HostConfig): Promise<{ exitCode: number; output: string }> {
    const helper = await this.#create(args, config);
    try {
      await helper.start();
      const { StatusCode: exitCode } = await helper.wait();
      let output = '';
      const log = await helper.logs({ stdout: true, follow: true });
      for await (const text of log.setEncoding('utf8')) output += text;
      return { exitCode, output };
    } finally {
      await helper.remove({ force: true });
    }
  }
}

function readOnly(path: string): MountSettings {
  return { Type: 'bind', Source: path, Target: join(FROM, path), ReadOnly: true };
}

function copyError({ kind, path }: CopyProblem, directory: string): BadInputError {
  const name = shown(path, directory);
  const message =
    kind === 'too-large'
      ? `with ${name}, the writable bind mounts exceed ${COPY_BYTES_MAX / 1024 ** 3} GiB, the limit of a copy; mount it read-only`
      : `${name} keeps changing, so the run cannot get a consistent copy of it; stop what writes to it`;
  return new BadInputError(
    'cannot-copy',
    `${message}, or leave out a directory's content with --set empty=PATH`,
  );
}
