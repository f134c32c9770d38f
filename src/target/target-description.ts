/** A server target as plain data, as a YAML file has it. See docs/reference/target-files.md. */

import type { RecoveryDeclaration } from '../core/liveness/declared-bounds.ts';
import type { ClientDescription } from './client-description.ts';
import type { ClusterDeclaration } from './cluster-declaration.ts';
import type { ClientCommand, Installation, ServerCommand, ServerRole } from './server-target.ts';

type Scalar = string | number | boolean;
/** A program and its arguments, as a list or as words. */
export type Words = string | readonly Scalar[];

/** How the nodes of one role run. Its texts may have placeholders. */
export interface NodeDescription
  extends Pick<ServerRole, 'count' | 'ports' | 'after' | 'image' | 'restart'>,
    Pick<
      ServerCommand,
      'files' | 'workingDirectory' | 'refusesRoot' | 'runtime' | 'nativeFallback' | 'disk' | 'tornSectors'
    > {
  readonly run: Words;
  readonly beside?: readonly Words[];
  readonly prepare?: readonly Words[];
  readonly environment?: Readonly<Record<string, Scalar>>;
  /** An HTTP request to the first port that must succeed, such as `GET /health`. */
  readonly ready?: string;
  readonly startTimeoutS?: number;
  readonly readyTimeoutS?: number;
}

export type ReadyMadeName = 'postgres' | 'mariadb' | 'redis';

/** A ready-made role. The values of `config` may have placeholders. See docs/reference/roles.md. */
export interface ReadyMadeDescription
  extends Pick<NodeDescription, 'count' | 'after' | 'restart' | 'startTimeoutS' | 'readyTimeoutS'> {
  readonly use: ReadyMadeName;
  readonly schema?: string;
  readonly schemaFile?: string;
  readonly database?: string;
  readonly config?: Readonly<Record<string, Scalar | readonly string[]>>;
  readonly port?: number;
}

/** A placeholder that stands for one text per node, such as a list of peers. */
export interface NodeList {
  readonly each: string;
  /** Default: a comma. */
  readonly join?: string;
  /** Default: all nodes. */
  readonly role?: string;
  /** Leaves out the node whose command has the placeholder. */
  readonly others?: boolean;
}

/** A placeholder whose text depends on how a node starts. */
export interface StartValues {
  readonly default: string;
  /** For the first node of its role, until that has been removed from the cluster. */
  readonly first?: string;
  /** For a node that has been removed from the cluster. */
  readonly rejoin?: string;
}

export interface SettingDescription {
  readonly default: string | number;
  readonly doc?: string;
  readonly choices?: readonly (string | number)[];
}

/** A description has either `roles` or the fields of one role. */
export interface TargetDescription
  extends Partial<Omit<NodeDescription, 'after' | 'image'>>,
    RecoveryDeclaration,
    ClusterDeclaration {
  readonly name?: string;
  readonly summary?: string;
  readonly roles?: Readonly<Record<string, NodeDescription | ReadyMadeDescription>>;
  readonly clientRole?: string;
  readonly install?: Installation;
  readonly lists?: Readonly<Record<string, NodeList>>;
  readonly starts?: Readonly<Record<string, StartValues>>;
  /** The values of `{version}`, oldest first. */
  readonly versions?: readonly string[];
  readonly settings?: Readonly<Record<string, string | number | SettingDescription>>;
  readonly survivesLostDisks?: boolean;
  readonly privateRoot?: boolean;
  /** The user's files and directories that a run may change, relative to `{dir}`. */
  readonly mayChange?: readonly string[];
  /** The command of the team's existing tests, which are the load of the workload `test-commands`. */
  readonly tests?: Words;
  readonly clients: Readonly<Record<string, ClientDescription | ClientCommand>>;
}
