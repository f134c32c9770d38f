/** The parameters with which a user gives a fault its size and its aim. */
import type { Capability } from '../cluster.ts';
import type { NodeId } from '../node.ts';

/** A parameter of a nemesis, set with `--nemesis-option` or in a schedule. */
export interface FaultParameter {
  /** One line, for the catalog. */
  readonly doc: string;
  /**
   * A quantity may be written with a unit, as in `2s`, `30%`, `256MiB` or `1MB/s`. `nodes` are nodes, roles
   * or `clients`, and reach the nemesis as a list of node ids.
   */
  readonly unit: 'ms' | 'ratio' | 'bytes' | 'bytes/s' | 'integer' | 'number' | 'text' | 'nodes';
  /** A shorter name, such as `delay` for `delayMs`. */
  readonly alias?: string;
  readonly min?: number;
  readonly max?: number;
  /** The values that a text may have. */
  readonly choices?: readonly string[];
  /** A deployment without this capability rejects the parameter. */
  readonly needs?: Capability;
}

/** The parameters that the user has set, validated and by their full names. */
export type FaultParameters = Readonly<Record<string, number | string | readonly NodeId[]>>;
