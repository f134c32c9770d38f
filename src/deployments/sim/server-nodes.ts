/** The nodes of a server target. Each command of a node runs on the runtime that accepts it. */

import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Http from '../../clients/http/driver.ts';
import type * as Resolver from '../../clients/resolve-target.ts';
import { READY_MADE } from '../../roles/index.ts';
import type { NodeProgram } from '../../runtimes/node/program.ts';
import { dataDirectory } from '../../sim/kernel/fs/file-tree.ts';
import {
  type ServerCommand,
  type ServerNode,
  type ServerTarget,
  serverTarget,
  withRolesResolved,
} from '../../target/server-target.ts';
import type { ClusterSpec } from '../deployment.ts';
import { type LifeCycle, lifeCycleOf, simulatedLimitS } from '../server/definition.ts';
import { nativeCommand } from './native-command.ts';
import type { NodeSet, NodeSetParts, SimNode, SimNodeEvents } from './node-set.ts';
import { restorePrepared } from './prepared-disks.ts';
import { NATIVE } from './runtimes.ts';
import { SimServer, type SimServerHost } from './server.ts';

const RESOLVER = fileURLToPath(
  new URL(`../../clients/resolve-target${path.extname(import.meta.url)}`, import.meta.url),
);

const HTTP_DRIVER = new URL(`../../clients/http/driver${path.extname(import.meta.url)}`, import.meta.url);

/** Evaluates the driver again as a part of the control program, so that it uses the simulated network. */
export async function simulatedHttpDriver(
  control: NodeProgram,
  targetPath: string,
): Promise<typeof Http.httpDriver> {
  return ((await control.loader.import(HTTP_DRIVER.href, targetPath)) as typeof Http).httpDriver;
}

/** Empty if the target installs no directory. */
export function installFolderOf({ target }: ClusterSpec): string {
  const { from } = serverTarget(target).install ?? {};
  return from === undefined ? '' : path.resolve(from);
}

/** The real directories of the user's own files. */
export function projectsOf(spec: ClusterSpec): readonly string[] {
  return [installFolderOf(spec) || path.dirname(spec.targetPath)];
}

export class ServerNodes implements NodeSet {
  /** The programs and libraries that made the prepared disks, in another world. */
  readonly nativeFiles: string[] = [];
  readonly #parts: NodeSetParts;
  readonly #host: SimServerHost;

  constructor(parts: NodeSetParts) {
    const { spec, kernel, launcher, runtimes } = parts;
    this.#parts = parts;
    this.#host = {
      world: kernel.world,
      launcher,
      projects: projectsOf(spec),
      forcesExt4: spec.whatIf?.ext4,
      restorePrepared: (preparation) => {
        const disk = restorePrepared(preparation, kernel, runtimes.get(NATIVE)!);
        this.nativeFiles.push(...(disk?.nativeFiles ?? []));
        return disk?.lines;
      },
    };
  }

  async loadTarget(): Promise<ServerTarget> {
    const { targetPath, target } = this.#parts.spec;
    const load = (file: string): Promise<unknown> =>
      this.#parts.control.loader.import(pathToFileURL(file).href, targetPath);
    const { resolvedFrom } = target as Partial<Resolver.ResolvedTarget>;
    const resolver = resolvedFrom === undefined ? undefined : ((await load(RESOLVER)) as typeof Resolver);
    if (resolvedFrom) return resolver!.targetFrom(resolvedFrom, READY_MADE);
    const exported = ((await load(targetPath)) as { default: ServerTarget & { default?: ServerTarget } })
      .default;
    return (resolver?.resolveTarget ?? withRolesResolved)(exported.default ?? exported);
  }

  create(target: ServerTarget, node: ServerNode, events: SimNodeEvents): SimNode {
    const { versions, spec } = this.#parts;
    const commandsNow = (): readonly ServerCommand[] =>
      versions
        .commandsOf(target, { ...node, dataDirectory: dataDirectory(node.id) })
        .map((each) =>
          spec.nativeNodes?.includes(node.id) ? nativeCommand(each, this.#host.projects[0]!) : each,
        );
    let [rejoin, commands] = [node.rejoin, commandsNow()];
    const commandOf = (): ServerCommand => {
      if (rejoin !== node.rejoin) [rejoin, commands] = [node.rejoin, commandsNow()];
      return commands[versions.indexOf(node.id)]!;
    };
    return new SimServer(this.#host, node.id, commandOf, events);
  }

  lifeCycleOf(target: ServerTarget, node: ServerNode): LifeCycle {
    const { startTimeoutS } = this.#parts.spec;
    return lifeCycleOf(target, node, (declaredS) => startTimeoutS ?? simulatedLimitS(declaredS));
  }
}
