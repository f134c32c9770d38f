/** An exported finding: what its report and the console say about it. */
import type { FaultTraits } from '../core/faults/fault-kind.ts';
import type { Failure } from '../core/reproduction.ts';
import type { AnomalySeverity } from '../core/verdict/anomaly-traits.ts';
import type { Cause } from './report.ts';

export interface Version {
  readonly name: string;
  readonly version: string;
  readonly source: 'runtime' | 'npm' | 'pip' | 'gem' | 'Debian' | 'conda' | 'image' | 'program';
  /** For a conda package that is a Python library: its name in Python, which may differ. */
  readonly libraryName?: string;
}

export function isLibrary({ source, libraryName }: Version): boolean {
  return source === 'npm' || source === 'pip' || source === 'gem' || libraryName !== undefined;
}

/** A longer list would not tell the reader where to look. */
export const KEY_PACKAGES_MAX = 3;

export type FileEdit = 'credentials' | 'paths' | 'sources';

export interface CopiedFile {
  readonly path: string;
  readonly edits: readonly FileEdit[];
}

export type OmissionReason = 'environment' | 'key' | 'data' | 'ignored' | 'outside' | 'link' | 'results';

export interface OmittedFile {
  /** Of a file outside the project, only the base name. */
  readonly path: string;
  readonly reason: OmissionReason;
}

export interface Finding {
  readonly failure: Failure;
  readonly severity: AnomalySeverity;
  /** The faults of the run that the report describes. */
  readonly faults: readonly FaultTraits[];
  readonly cause: Cause;
  readonly on: string;
  readonly isShrunk: boolean;
  /** Set if the run before shrinking may have had more nodes; see `shrunkNodeCountOf`. */
  readonly shrunkNodeCount?: number | undefined;
  readonly versions: readonly Version[];
  /** The libraries among `versions` that the failure most likely concerns. */
  readonly keyPackages: readonly Version[];
  readonly copied: readonly CopiedFile[];
  readonly omitted: readonly OmittedFile[];
  /** The environment variables whose values the reader must supply. */
  readonly variables: readonly string[];
  /** The run had hosts or a cluster, which the command omits. */
  readonly needsMachines: boolean;
  readonly install: readonly string[];
  /** The reader's command. */
  readonly reproduce: string;
  /** Whether a copy of the files failed in the same way. Null for a real deployment, which is not started. */
  readonly reproduces: boolean | null;
}
