/** Builds the target for a program that speaks Maelstrom's protocol. */

import { assert } from '../../core/errors.ts';
import type { MaelstromCommand } from '../../core/maelstrom-command.ts';
import type { Workload } from '../../core/workload.ts';
import { MESSAGE_CODEC } from '../../target/maelstrom/message.ts';
import type { MaelstromTarget } from '../../target/maelstrom-target.ts';
import { CLIENTS } from './clients.ts';
import { type BridgeEnv, NodeBridge } from './node-bridge.ts';
import { checkSettings, MAELSTROM_SETTINGS, maelstromNodes } from './settings.ts';

export function maelstromTarget(
  name: string,
  maelstrom: MaelstromCommand,
  workloads: readonly Workload[],
): MaelstromTarget {
  return {
    name,
    summary: "a program that speaks Maelstrom's protocol on standard input and output",
    maelstrom,
    nodeCount: 5,
    nodeNames: maelstromNodes,
    checkSettings,
    protocol: MESSAGE_CODEC,
    program(env) {
      assert('host' in env, 'the deployment can start Maelstrom nodes');
      return new NodeBridge(env as BridgeEnv);
    },
    clients: CLIENTS,
    workloads,
    settings: MAELSTROM_SETTINGS,
  };
}
