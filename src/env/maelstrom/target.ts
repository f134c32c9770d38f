/** A program that speaks Maelstrom's protocol, as a target. See docs/guides/maelstrom.md. */

import { assert } from '../../core/errors.ts';
import type { MaelstromCommand } from '../../core/maelstrom-command.ts';
import type { NodeId } from '../../core/node.ts';
import type { Settings } from '../../core/setting.ts';
import type { Workload } from '../../core/workload.ts';
import type { Target } from '../target.ts';
import { CLIENTS } from './clients.ts';
import { MESSAGE_CODEC, type Message } from './message.ts';
import { type BridgeEnv, NodeBridge } from './node-bridge.ts';
import { checkSettings, MAELSTROM_SETTINGS, maelstromNodes } from './settings.ts';

export interface MaelstromTarget extends Target<Message> {
  readonly maelstrom: MaelstromCommand;
  /** Both throw `BadInputError` for invalid settings. */
  nodeNames(count: number, settings?: Settings): NodeId[];
  checkSettings(settings: Settings, workload: string): void;
}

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
