/** Decides before a run whether the simulator can run a server target. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { settingsInForce } from '../../core/setting.ts';
import { addressOf } from '../../sim/kernel/net/addresses.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import { layoutOf } from '../../target/server-target.ts';
import { NodeVersions } from '../deploys/versions.ts';
import { runtimeFor } from './runtimes.ts';
import { ENVIRONMENT } from './server.ts';

/** The reason why it cannot, if any. */
export function whyNotSimulated(target: LoadedTarget<'server' | 'compose'>): string | undefined {
  const { from } = target.install ?? {};
  const installFolder = from === undefined ? '' : path.resolve(from);
  if (from !== undefined && !statSync(from, { throwIfNoEntry: false })?.isDirectory())
    return `install.from must be a directory, and ${from} is not`;
  const nodes = layoutOf(target, target.nodeCount).map((node, index) => ({
    ...node,
    host: addressOf({ index }),
  }));
  const settings = settingsInForce(target.settings, {});
  const versions = new NodeVersions(target.versions ?? [], []);
  const commands = nodes.flatMap((node) =>
    versions
      .commandsOf(target, { ...node, nodes, settings, installFolder })
      .map((each) => [node, each] as const),
  );
  for (const [node, command] of commands) {
    const { run, beside = [], prepare = [], environment = {}, files } = command;
    const context = {
      environment: { ...ENVIRONMENT, ...environment },
      hostname: node.id,
      cwd: `/data/${node.id}`,
      projects: from === undefined ? [] : [installFolder],
      // Only the run knows the target's own directory and the data directory.
      hasAllFiles: from !== undefined && files === undefined,
    };
    for (const commandLine of [run, ...beside, ...prepare]) {
      const words = commandLine.map(String);
      const reason = runtimeFor(words).whyNot(words, context);
      if (reason !== undefined) return reason;
    }
  }
  return undefined;
}
