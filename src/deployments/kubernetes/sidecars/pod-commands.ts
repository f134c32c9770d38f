/** Finds the test commands in the containers of pods, and executes them. */
import { randomUUID } from 'node:crypto';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { BadInputError, FaultlineError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { CommandContainers } from '../../compose/command-runner.ts';
import { commandsAmong, type FoundCommand, pathOf, TEST_DIRECTORY } from '../../compose/find-commands.ts';
import { assertionEnvironment } from '../../linux/assertion-files.ts';
import { MARKER_VARIABLE } from '../../linux/resources.ts';
import type { PodProcess, ProcessEnd } from '../api.ts';
import type { PodAccess, PodLink } from './pod-link.ts';
import { type CommandFile, OUTPUT_DIRECTORY } from './protocol.ts';

/** A command that is only starting does not have its marker yet, so the kill is repeated. */
const KILL_ATTEMPTS = 25;
const KILL_PAUSE_MS = 200;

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
    const [launcher, incarnation] = await Promise.all([
      link?.call('launcher', undefined),
      link?.call('incarnation', container),
      link?.call('openOutput', file),
    ]);
    if (link === undefined) return null;
    try {
      if (!launcher || !incarnation || stop.aborted) return null;
      const variables = { ...assertionEnvironment(OUTPUT_DIRECTORY, file), [MARKER_VARIABLE]: marker };
      const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
      const command = [...launcher, ...assignments, pathOf(found)];
      const { exitCode, how } = await this.#namespace
        .exec({ pod: link.pod.metadata.name, container, command })
        .then(
          (process) => untilEnd(process, stop, onLine, () => link.call('killMarked', marker)),
          (error: unknown): ProcessEnd => ({ exitCode: null, how: messageOf(error) }),
        );
      if (exitCode === 0) return 0;
      if (stop.aborted || (await link.call('incarnation', container)) !== incarnation) return null;
      if (exitCode !== null || link.isLeaving) return exitCode;
      await link.call('killMarked', marker);
      const message = `the test command ${pathOf(found)} of ${found.service} has no result: ${how}`;
      throw new FaultlineError('kubernetes-failed', message);
    } finally {
      await link.call('finishOutput', file);
    }
  }
}

async function untilEnd(
  process: PodProcess,
  stop: AbortSignal,
  onLine: (line: string) => void,
  kill: () => Promise<unknown>,
): Promise<ProcessEnd> {
  const read = [process.output, process.errors].map(async (stream) => {
    const lines = new LineSplitter(onLine);
    await finished(stream.setEncoding('utf8').on('data', (text: string) => lines.push(text))).catch(() => {});
    lines.end();
  });
  let hasEnded = false;
  const ended = process.ended.finally(() => {
    hasEnded = true;
  });
  await new Promise((resolve) => {
    void ended.then(resolve);
    stop.addEventListener('abort', resolve);
    if (stop.aborted) resolve(undefined);
  });
  try {
    for (let attempt = 0; !hasEnded && attempt < KILL_ATTEMPTS; attempt++) {
      if ((await kill()) === undefined) break;
      await Promise.race([ended, sleep(KILL_PAUSE_MS)]);
    }
  } finally {
    if (!hasEnded) process.disconnect();
  }
  await Promise.all(read);
  return ended;
}

function checked(service: NodeId, files: readonly CommandFile[]): FoundCommand[] {
  let commands: FoundCommand[];
  try {
    commands = commandsAmong(files.map(({ container, ...file }) => ({ ...file, service })));
  } catch (error) {
    const advice = 'if it comes from a ConfigMap, give the volume "defaultMode: 0755"';
    throw new BadInputError('bad-test-command', `${messageOf(error)}; ${advice}`, error);
  }
  // The launcher would take such a path for the assignment of a variable.
  const path = commands.map(pathOf).find((each) => each.includes('='));
  if (path === undefined) return commands;
  throw new BadInputError('bad-test-command', `the test command ${path} has "=" in its name; rename it`);
}

function keyOf(found: FoundCommand): string {
  return `${found.service}:${pathOf(found)}`;
}
