/** What a tool that examines a run, such as `explain` or `debug`, attaches to the cluster. */
import type { FunctionWatch } from './function-watch.ts';
import type { NodeEvent } from './node-event.ts';
import type { ProgramAction } from './program-action.ts';
import type { SentMessage } from './sent-message.ts';
import type { StateInvariants } from './state-invariant.ts';
import type { Turn } from './turn.ts';

/** A real cluster calls only `onNodeEvent`. No observer changes the trace of a simulated run. */
export interface ClusterObservers {
  /** Receives each message between nodes. */
  readonly onSend?: (sent: SentMessage) => void;
  /** Receives each turn before it is taken, and null after it. */
  readonly onTurn?: (turn: Turn | null) => void;
  /** Receives starts, crashes and syncs. */
  readonly onNodeEvent?: (event: NodeEvent) => void;
  /** Receives what programs do through the simulated kernel. It slows the run down. */
  readonly onAction?: (action: ProgramAction) => void;
  /** Replaces the target's state invariants, if it has any. */
  readonly wrapInvariants?: (invariants: StateInvariants<unknown>) => StateInvariants<unknown>;
  /** Records the functions of native programs that run. */
  readonly watch?: FunctionWatch | undefined;
  /** A command may run on a node (see `Inspection.commands`), which needs the native runtime. */
  readonly needsCommands?: boolean;
}
