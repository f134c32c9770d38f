/** A program that speaks Maelstrom's protocol, as a target. See docs/guides/maelstrom.md. */
import type { MaelstromCommand } from '../core/maelstrom-command.ts';
import type { NodeId } from '../core/node.ts';
import type { Settings } from '../core/setting.ts';
import type { Message } from './maelstrom/message.ts';
import type { Target } from './target.ts';

export interface MaelstromTarget extends Target<Message> {
  readonly maelstrom: MaelstromCommand;
  /** Both throw `BadInputError` for invalid settings. */
  nodeNames(count: number, settings?: Settings): NodeId[];
  checkSettings(settings: Settings, workload: string): void;
}
