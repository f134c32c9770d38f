/** What makes a machine a container: its root, its mounts, its privileges and its names. */
import type { Machine } from '../../process.ts';
import type { Sink } from '../fs/file-tree.ts';

export type ImageEntry = {
  /** The permission bits, with setuid, setgid and the sticky bit. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: number;
} & (
  | { readonly type: 'directory' | 'fifo' }
  | { readonly type: 'symlink'; readonly target: string }
  /** `realPath` is the real file with the content, which is only read. Hard links have the same one. */
  | { readonly type: 'file'; readonly size: number; readonly realPath: string }
);

/** The files of an image, with all layers applied. Paths are absolute, and lead through no link. */
export interface ImageFiles {
  /** As `sha256:…`. It stands for the files in whatever must not depend on where they are stored. */
  readonly id: string;
  entry(path: string): ImageEntry | undefined;
  /** Sorted. */
  names(directory: string): readonly string[];
}

export type ContainerMount = {
  /** An absolute path in the container. */
  readonly target: string;
  readonly isReadOnly: boolean;
} & (
  | {
      readonly type: 'volume';
      /** Mounts with the same name show the same files. */
      readonly name: string;
      /** The node whose disk holds the volume. Null if nodes share it, so that no disk fault affects it. */
      readonly owner: Machine | null;
      /** A volume that is still empty gets the files, owner and mode that the image has at `target`. */
      readonly copiesImage: boolean;
    }
  /** A real file or directory, whose changes stay in memory. A missing one is an empty directory. */
  | { readonly type: 'bind'; readonly source: string }
  /** A file with this content, such as a secret or a config. */
  | ({ readonly type: 'file'; readonly content: Uint8Array; readonly mode: number } & FileOwner)
  /** A file that anyone may write, and that keeps nothing, as `/dev/null` does. */
  | { readonly type: 'sink'; readonly sink: Sink }
  /** The mount is empty at each start of the container. */
  | {
      readonly type: 'tmpfs';
      readonly mode?: number | undefined;
      readonly uid?: number | undefined;
      readonly gid?: number | undefined;
    }
);

interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

export interface ContainerUser extends FileOwner {
  /** The supplementary groups. */
  readonly groups: readonly number[];
}

export interface ContainerSpec {
  readonly image: ImageFiles;
  readonly mounts: readonly ContainerMount[];
  /** Only its mounts can be written. */
  readonly isReadOnly: boolean;
  readonly hostname: string;
  /** Changes to Docker's default capabilities, by names such as `CHOWN` and `ALL`. */
  readonly capabilities: { readonly add: readonly string[]; readonly drop: readonly string[] };
  readonly hasNoNewPrivileges: boolean;
  /** Process 1 forwards signals to the command and reaps orphans, as with `docker run --init`. */
  readonly hasInit: boolean;
  /** The container's names on each of its networks. Containers without a common network have no route. */
  readonly networks: ReadonlyMap<string, readonly string[]>;
  /** Names that only this container knows, as from `links`: the alias, and the name that it stands for. */
  readonly links: ReadonlyMap<string, string>;
  /** More lines of its `/etc/hosts`. */
  readonly extraHosts: readonly { readonly name: string; readonly address: string }[];
}
