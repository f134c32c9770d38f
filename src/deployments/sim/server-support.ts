/** Decides before a run whether the simulator can run a server target. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { settingsInForce } from '../../core/setting.ts';
import { mentionsNode, programFile } from '../../runtimes/native/program-file.ts';
import { whyNoAddon } from '../../runtimes/native/tracer/addon.ts';
import { type CheckContext, NATIVE_ADVICE } from '../../runtimes/program-runtime.ts';
import { addressOf } from '../../sim/kernel/net/addresses.ts';
import type { LoadedTarget, ServerKind } from '../../target/kinds.ts';
import { addressAt, layoutOf } from '../../target/server-target.ts';
import { composeTarget, type Stack } from '../compose/stack.ts';
import type { ClusterSpec } from '../deployment.ts';
import { NodeVersions } from '../deploys/versions.ts';
import { rejectedFields } from './compose/fields.ts';
import { NATIVE, runtimeFor } from './runtimes.ts';
import { ENVIRONMENT } from './server.ts';

type Server = LoadedTarget<ServerKind>;
type CheckedCommand = readonly [words: string[], context: CheckContext];

/** The reason why it cannot, if any. */
export function whyNotSimulated(target: Server): string | undefined {
  if (target.kind === 'compose') return whyNotProject(composeTarget(target).stack);
  const { from, packages = [] } = target.install ?? {};
  if (from !== undefined && !statSync(from, { throwIfNoEntry: false })?.isDirectory())
    return `install.from must be a directory, and ${from} is not`;
  for (const [words, context] of commandLinesOf(target)) {
    const { reason, mayRunNatively = false } = runtimeFor(words, context).whyNot(words, context) ?? {};
    if (reason === undefined) continue;
    const isMissing = programFile(words[0]!, context) === undefined;
    if (isMissing && packages.length > 0)
      return `"${words[0]}" is not installed; install ${packages.join(' and ')} first`;
    return mayRunNatively && !isMissing ? `${reason}; ${NATIVE_ADVICE}` : reason;
  }
  return undefined;
}

function whyNotProject(stack: Stack): string | undefined {
  const rejected = rejectedFields(stack);
  return rejected.length > 0 ? rejected.join('; ') : whyNoAddon();
}

export function hasNativeCommand(target: Server): boolean {
  return commandLinesOf(target).some(([words, context]) => NATIVE.accepts(words, context));
}

/** True only if it is certain before the run. */
export function runsOnlyNode(target: Server, spec: ClusterSpec): boolean {
  const { workload, nodes, settings, needsCommands } = spec;
  const isNode = ([words, context]: CheckedCommand) =>
    context.runtime === undefined && mentionsNode(words, context);
  return (
    needsCommands !== true &&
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
      .commandsOf(target, { ...node, nodes, settings, installFolder })
      .map((each) => [node, each] as const),
  );
  return commands.flatMap(([node, { run, beside = [], prepare = [], environment = {}, files, runtime }]) => {
    const context = {
      environment: { ...ENVIRONMENT, ...environment },
      runtime,
      files,
      hostname: node.id,
      cwd: `/data/${node.id}`,
      projects: from === undefined ? [] : [installFolder],
      // Only the run knows the target's own directory and the data directory.
      hasAllFiles: from !== undefined && files === undefined,
    };
    return [run, ...beside, ...prepare].map((commandLine) => [commandLine.map(String), context] as const);
  });
}
