/** Decides before a run whether the simulator can run a server target. */

import { statSync } from 'node:fs';
import path from 'node:path';
import { settingsInForce } from '../../core/setting.ts';
import { execProblem, whyNotFound } from '../../runtimes/exec-problem.ts';
import { mentionsNode, programFile } from '../../runtimes/native/program-file.ts';
import { tracerObstacle } from '../../runtimes/native/tracer/addon.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import type { CheckContext, Obstacle } from '../../runtimes/program-runtime.ts';
import { addressOf } from '../../sim/kernel/net/addresses.ts';
import type { LoadedTarget, ServerKind } from '../../target/kinds.ts';
import { addressAt, layoutOf } from '../../target/server-target.ts';
import { composeTarget, type Stack } from '../compose/stack.ts';
import type { ClusterSpec } from '../deployment.ts';
import { NodeVersions } from '../deploys/versions.ts';
import { whyNotEntered, workingDirectory } from '../server/working-directory.ts';
import { rejectedFields } from './compose/fields.ts';
import { fallbackObstacle, requestedRuntime } from './fallback-obstacle.ts';
import { NATIVE, runtimeFor } from './runtimes.ts';
import { directoriesOf, ENVIRONMENT } from './server.ts';

type Server = LoadedTarget<ServerKind>;
/** `isFirst` is true if no command of `prepare` runs before this one. */
type CheckedCommand = readonly [words: string[], context: CheckContext, isFirst: boolean];

/** The reason why it cannot, if any. */
export function whyNotSimulated(target: Server): Obstacle | undefined {
  if (target.kind === 'compose') return whyNotProject(composeTarget(target).stack);
  const { from, packages = [] } = target.install ?? {};
  if (from !== undefined && !statSync(from, { throwIfNoEntry: false })?.isDirectory())
    return { reason: `install.from must be a directory, and ${from} is not` };
  for (const command of commandLinesOf(target)) {
    const obstacle = whyNotCommand(command, packages);
    if (obstacle !== undefined) return obstacle;
  }
  return undefined;
}

function whyNotCommand(
  [words, context, isFirst]: CheckedCommand,
  packages: readonly string[],
): Obstacle | undefined {
  const reason = whyNotEntered(
    workingDirectory({ workingDirectory: context.cwd }, `/data/${context.hostname}`),
  );
  if (reason !== undefined) return { reason, isInCommand: true };
  const program = words[0]!;
  const runtime = runtimeFor(words, context);
  const obstacle = runtime.whyNot(words, context);
  if (programFile(program, context) !== undefined) {
    if (obstacle?.mayRunNatively) {
      // An earlier command may create the program.
      const toInstall = isFirst ? obstacle.toInstall : undefined;
      if (toInstall !== undefined) return { toInstall, reason: obstacle.reason };
      // The run meets the same limit, and then moves the node to the native runtime.
      const hindrance = fallbackObstacle(context);
      return hindrance === undefined ? undefined : { reason: `${obstacle.reason}; ${hindrance}` };
    }
    // An earlier command may create the interpreter, as `python3 -m venv` does.
    if (runtime !== NATIVE || !isFirst) return obstacle;
    const problem = execProblem(program, (name) => programFile(name, context));
    return problem === undefined ? obstacle : { ...problem, isInCommand: true };
  }
  if (obstacle === undefined) return undefined;
  if (packages.length > 0)
    return {
      toInstall: packages.join(' and '),
      reason: `its command is "${program}", which is not installed`,
    };
  if (!isFirst && program.includes('/') && obstacle.isInCommand)
    return {
      ...obstacle,
      reason: `${obstacle.reason}; if "prepare" creates it, set "runtime: native" beside "run"`,
    };
  // The runtime for Node has its own advice for a wrong path, and needs no installed package manager.
  if (program.includes('/') || mentionsNode(words, context)) return obstacle;
  return { ...whyNotFound(program), isInCommand: true };
}

function whyNotProject(stack: Stack): Obstacle | undefined {
  const rejected = rejectedFields(stack);
  return rejected.length > 0 ? { reason: rejected.join('; ') } : tracerObstacle();
}

export function hasNativeCommand(target: Server): boolean {
  return commandLinesOf(target).some(
    ([words, context]) =>
      NATIVE.accepts(words, context) || NODE_RUNTIME.whyNot(words, context)?.mayRunNatively,
  );
}

const HAS_NATIVE_SERVERS = new WeakMap<Server, boolean>();

/** The result is cached, because each look at a target's capabilities needs it. */
export function hasNativeServers(target: Server): boolean {
  if (target.kind !== 'server') return target.kind === 'compose';
  try {
    if (!HAS_NATIVE_SERVERS.has(target)) HAS_NATIVE_SERVERS.set(target, hasNativeCommand(target));
  } catch {
    // The target's `command` has thrown, which `whyNotSimulated` reports before a run.
    return false;
  }
  return HAS_NATIVE_SERVERS.get(target)!;
}

/** True only if it is certain before the run. */
export function runsOnlyNode(target: Server, spec: ClusterSpec): boolean {
  const { workload, nodes, settings, observers } = spec;
  const isNode = ([words, context]: CheckedCommand) =>
    context.runtime !== 'native' && mentionsNode(words, context);
  return (
    observers?.needsCommands !== true &&
    !spec.needs.includes('node.exec') &&
    // The steps of a declared cluster may be commands.
    !('cluster' in target && target.cluster !== undefined) &&
    spec.nativeNodes === undefined &&
    typeof target.clients[workload] === 'function' &&
    commandLinesOf(target, nodes.length, settings).every(isNode)
  );
}

function commandLinesOf(
  target: Server,
  nodeCount = target.nodeCount,
  settings = settingsInForce(target.settings, {}),
): CheckedCommand[] {
  const { from } = target.install ?? {};
  const installFolder = from === undefined ? '' : path.resolve(from);
  const nodes = layoutOf(target, nodeCount).map((node, index) =>
    addressAt(target, node, addressOf({ index })),
  );
  const versions = new NodeVersions(target.versions ?? [], []);
  const commands = nodes.flatMap((node) =>
    versions
      .commandsOf(target, { ...node, nodes, settings, installFolder, dataDirectory: `/data/${node.id}` })
      .map((each) => [node, each] as const),
  );
  return commands.flatMap(([node, command]) => {
    const { run, beside = [], prepare = [], environment = {}, files } = command;
    const context = {
      environment: { ...ENVIRONMENT, ...environment },
      runtime: requestedRuntime(command),
      files,
      hostname: node.id,
      ...directoriesOf(command, node.id, from === undefined ? [] : [installFolder]),
      // Only the run knows the target's own directory and the data directory.
      hasAllFiles: from !== undefined && files === undefined,
    };
    return [...prepare, run, ...beside].map(
      (line) => [line.map(String), context, prepare.length === 0 || line === prepare[0]] as const,
    );
  });
}
