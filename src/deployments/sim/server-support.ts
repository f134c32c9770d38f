/** Decides before a run whether the simulator can run a server target. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { settingsInForce } from '../../core/setting.ts';
import { addressOf } from '../../env/node/net/addresses.ts';
import { parseNodeCommand } from '../../env/node/node-command.ts';
import { layoutOf, type ServerTarget } from '../../env/server-target.ts';

/** The reason why it cannot, if any. */
export function whyNotSimulated(target: ServerTarget): string | undefined {
  const { from } = target.install ?? {};
  const installFolder = from === undefined ? '' : path.resolve(from);
  if (from !== undefined && !statSync(from, { throwIfNoEntry: false })?.isDirectory())
    return `install.from must be a directory, and ${from} is not`;
  const nodes = layoutOf(target, target.nodeCount).map((node, index) => ({
    ...node,
    host: addressOf({ index }),
  }));
  const settings = settingsInForce(target.settings, {});
  for (const node of nodes) {
    const { run, beside = [], prepare = [] } = target.command({ ...node, nodes, settings, installFolder });
    const reason = [run, ...beside, ...prepare]
      .map(parseNodeCommand)
      .find((each) => typeof each === 'string');
    if (reason !== undefined) return reason;
  }
  return undefined;
}
