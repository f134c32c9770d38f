/** Finds the test commands in the containers of pods, and executes them. */
import { randomUUID } from 'node:crypto';
import { BadInputError, FaultlineError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { assertionEnvironment } from '../../linux/assertion-files.ts';
import { MARKER_VARIABLE } from '../../linux/cleanup/resources.ts';
import type { CommandContainers } from '../../project/test-commands/command-runner.ts';
import {
  commandsAmong,
  type FoundCommand,
  pathOf,
  TEST_DIRECTORY,
} from '../../project/test-commands/find-commands.ts';
import type { ProcessEnd } from '../api.ts';
import { shellArguments, untilEnd } from './command-process.ts';
import type { PodAccess, PodLink } from './pod-link.ts';
import { type CommandFile, OUTPUT_DIRECTORY } from './protocol.ts';

/** The node's pod whose containers are all running and not paused, if it has one. */
export type RunningPod = (node: NodeId) => PodLink | undefined;

export class PodCommands implements CommandContainers {
  readonly #namespace: PodAccess;
  readonly #runningPod: RunningPod;
  /** The container of each command, by `keyOf`. */
  readonly #containers = new Map<string, string>();

  constructor(namespace: PodAccess, runningPod: RunningPod) {
    this.#namespace = namespace;
    this.#runningPod = runningPod;
  }

  /** A command that several containers have runs in the first of them. Throws `BadInputError`. */
  async find(service: NodeId, link: PodLink | undefined): Promise<FoundCommand[]> {
    const files = (await link?.call('commandFiles', TEST_DIRECTORY)) ?? [];
    const { containers = [], initContainers = [] } = link?.pod.spec ?? {};
    const distinct = new Map<string, CommandFile>();
    for (const { name } of [...containers, ...initContainers])
      for (const file of files.filter(({ container }) => container === name)) {
        const key = keyOf({ ...file, service });
        if (!distinct.has(key)) distinct.set(key, file);
      }
    for (const [key, { container }] of distinct) this.#containers.set(key, container);
    return checked(service, [...distinct.values()]);
  }

  isUp(service: NodeId): boolean {
    return this.#runningPod(service) !== undefined;
  }

  async execute(
    found: FoundCommand,
    stop: AbortSignal,
    onLine: (line: string) => void,
  ): Promise<number | null> {
    const link = this.#runningPod(found.service);
    const container = this.#containers.get(keyOf(found))!;
    const marker = randomUUID();
    const file = `${marker}.jsonl`;
    const [shell, incarnation] = await Promise.all([
      link?.call('shell', container),
      link?.call('incarnation', container),
      link?.call('openOutput', file),
    ]);
    if (link === undefined) return null;
    try {
      if (!shell || !incarnation || stop.aborted) return null;
      const variables = { ...assertionEnvironment(OUTPUT_DIRECTORY, file), [MARKER_VARIABLE]: marker };
      const command = [...shell, ...shellArguments(pathOf(found), variables, marker)];
      const kill = (): Promise<unknown> => link.call('killMarked', marker);
      const { exitCode, how } = await this.#namespace
        .exec({ pod: link.pod.metadata.name, container, command })
        .then(
          (process) => untilEnd(process, { marker, stop, onLine, kill }),
          (error: unknown): ProcessEnd => ({ exitCode: null, how: messageOf(error) }),
        );
      if (exitCode === 0) return 0;
      if (stop.aborted || (await link.call('incarnation', container)) !== incarnation) return null;
      if (exitCode !== null || link.isLeaving) return exitCode;
      await kill();
      const message = `the test command ${pathOf(found)} of ${found.service} has no result: ${how}`;
      throw new FaultlineError('kubernetes-failed', message);
    } finally {
      await link.call('finishOutput', file);
    }
  }
}

function checked(service: NodeId, files: readonly CommandFile[]): FoundCommand[] {
  try {
    return commandsAmong(files.map(({ container, ...file }) => ({ ...file, service })));
  } catch (error) {
    const advice = 'if it comes from a ConfigMap, give the volume "defaultMode: 0755"';
    throw new BadInputError('bad-test-command', `${messageOf(error)}; ${advice}`, error);
  }
}

function keyOf(found: FoundCommand): string {
  return `${found.service}:${pathOf(found)}`;
}
