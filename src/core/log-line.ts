/** What nodes log, as clusters collect it and checkers read it. */
import type { NodeId } from './node.ts';

/** One line of a node's log. */
export interface LogLine {
  readonly node: NodeId;
  readonly timeNs: number;
  readonly text: string;
}

/** The `node` of a line that reports an assertion of a client. */
export const CLIENT_LOG = 'client';
