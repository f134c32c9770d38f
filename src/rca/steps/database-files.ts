/**
 * Says what a database's file holds. A name alone is no evidence, because a user's program may call its files
 * anything: the run must also show the format's magic bytes, or the rest of the database's layout.
 */
import type { ProgramAction } from '../../core/program-action.ts';

/** Returns `PostgreSQL's write-ahead log` or the like, and undefined for a file of no known format. */
export type FileDescriber = (node: string, path: string) => string | undefined;

/** The paths that a node has used, each with the description that its content has given it. */
type UsedFiles = Map<string, string | undefined>;

const SQLITE_DATABASE = "SQLite's database";
const SQLITE_WAL = "SQLite's write-ahead log";
const SQLITE_COMPANIONS = [
  ['-wal', SQLITE_WAL],
  ['-journal', "SQLite's rollback journal"],
  ['-shm', "SQLite's WAL index"],
] as const;

const MAGIC_BYTES = [
  ['SQLite format 3\0', SQLITE_DATABASE],
  ['\x37\x7f\x06\x82\x00\x2d\xe2\x18', SQLITE_WAL],
  ['\x37\x7f\x06\x83\x00\x2d\xe2\x18', SQLITE_WAL],
  ['\xfebin', "MySQL's binary log"],
] as const;
const HEADER_BYTES = 40;
const RDB_HEADER = /^REDIS00\d\d[\xfa-\xff]/;
/** Redis selects a database before the first command that it appends, after an optional timestamp. */
const AOF_HEADER = /^(#TS:\d+\r\n)?\*2\r\n\$6\r\nSELECT\r\n/;

/** For a file that a database uses at every start, the other files of the same data directory. */
const LAYOUTS: Readonly<Record<string, readonly (readonly [RegExp, string])[]>> = {
  'global/pg_control': [
    [/^pg_(wal|xlog)\/[\dA-F]{24}$/, "PostgreSQL's write-ahead log"],
    [/^pg_(xact|clog)\/[\dA-F]{4}$/, "PostgreSQL's commit log"],
    [/^(base\/\d+|global)\/\d+(\.\d+)?$/, "PostgreSQL's data file"],
  ],
  ibdata1: [
    [/^(ib_logfile|#innodb_redo\/#ib_redo)\d+$/, "InnoDB's redo log"],
    [/^undo_?\d{3}$/, "InnoDB's undo log"],
    [/^#ib_\d+_\d+\.dblwr$/, "InnoDB's doublewrite buffer"],
    [/^([^/]+\/)?[^/]+\.ibd$/, "InnoDB's tablespace"],
  ],
  'member/snap/db': [[/^member\/wal(\.tmp)?\/[\da-f]{16}-[\da-f]{16}\.wal$/, "etcd's write-ahead log"]],
};

/** `actions` must include the reads and the first start, where most of the evidence is. */
export function fileDescriber(actions: readonly ProgramAction[]): FileDescriber {
  const nodes = new Map<string, UsedFiles>();
  for (const action of actions) {
    if (action.kind !== 'file' || action.error !== undefined) continue;
    const { node, call, paths, data, offset } = action;
    const [path = '', target = ''] = paths;
    const files: UsedFiles = nodes.get(node) ?? new Map();
    nodes.set(node, files);
    files.set(path, (data && contentDescription(path, data, offset)) ?? files.get(path));
    if (call === 'rename') files.set(target, files.get(target) ?? files.get(path));
  }
  return (node, path) => {
    const files = nodes.get(node);
    // The layout comes first, because a journal holds copies of its database's pages, with their magic bytes.
    return files && (layoutDescription(path, files) ?? files.get(path));
  };
}

/** The action of a read has no offset. */
function contentDescription(path: string, data: Uint8Array, offset = 0): string | undefined {
  const header = String.fromCharCode(...data.subarray(0, HEADER_BYTES));
  // A rewritten append-only file starts with a snapshot.
  if (path.endsWith('.aof') && (AOF_HEADER.test(header) || RDB_HEADER.test(header)))
    return "Redis's append-only file";
  if (offset > 0) return undefined;
  if (RDB_HEADER.test(header)) return "Redis's snapshot";
  return MAGIC_BYTES.find(([magic]) => header.startsWith(magic))?.[1];
}

function layoutDescription(path: string, files: UsedFiles): string | undefined {
  for (const [suffix, description] of SQLITE_COMPANIONS)
    if (path.endsWith(suffix) && files.get(path.slice(0, -suffix.length)) === SQLITE_DATABASE)
      return description;
  for (const { index } of path.matchAll(/(?<=^|\/)/g)) {
    const [directory, relative] = [path.slice(0, index), path.slice(index)];
    for (const [marker, layout] of Object.entries(LAYOUTS)) {
      const entry = files.has(directory + marker) && layout.find(([pattern]) => pattern.test(relative));
      if (entry) return entry[1];
    }
  }
  return undefined;
}
