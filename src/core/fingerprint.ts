/** The inputs that a simulated run of native programs takes from its host, and how they differ. */

export interface FileDigest {
  readonly path: string;
  readonly sha256: string;
}

/** A real path, and what a run has found there. A final slash stands for the names in a directory. */
export interface HostPath {
  readonly path: string;
  /** A phrase, such as `missing` or `a file of 12 bytes`. It may end in ` #` and a digest of the content. */
  readonly state: string;
}

export interface HostLookup extends HostPath {
  /** A program has opened the file, so its content is an input too. */
  readonly isRead?: boolean;
}

export interface Fingerprint {
  /** The programs that were executed and the libraries that were mapped as code, or images and services. */
  readonly files: readonly FileDigest[];
  readonly cpu: { readonly model: string; readonly features: readonly string[] };
  /** The kernel's release. */
  readonly kernel: string;
  /** The other real paths that the run has looked up, in that order. Only a run's result has them. */
  readonly paths?: readonly HostPath[];
}

/** The path of a file, or an input that is no file, under a name such as `the image of api`. */
export type NativeInput = string | FileDigest;

export const FINGERPRINT_ENTRIES_MAX = 10_000;
const LISTED_MAX = 6;

/** One phrase for each kind of difference. Empty if a run has no fingerprint. */
export function fingerprintChanges(then: Fingerprint | undefined, now: Fingerprint | undefined): string[] {
  if (then === undefined || now === undefined) return [];
  const changed = (what: string, a: string, b: string): string[] =>
    a === b ? [] : [`${what} ${a} then, ${b} now`];
  const [had, has] = [new Set(then.cpu.features), new Set(now.cpu.features)];
  return [
    ...fileChanges(then.files, now.files),
    ...changed('CPU', then.cpu.model, now.cpu.model),
    ...listed('CPU features missing now', without(had, has)),
    ...listed('CPU features added', without(has, had)),
    ...changed('kernel', then.kernel, now.kernel),
  ];
}

/** A path that only one of the runs has looked up is no cause: by then they had diverged. */
export function hostPathChanges(then: Fingerprint | undefined, now: Fingerprint | undefined): string[] {
  const before = new Map(then?.paths?.map(({ path, state }) => [path, state]));
  const changes = (now?.paths ?? []).flatMap(({ path, state }) => {
    const earlier = before.get(path) ?? state;
    const [was, is] = [earlier, state].map((each) => each.replace(/ #[0-9a-f]+$/, ''));
    // A file has no digest in a run that has not opened it.
    if (earlier === state || earlier === is || was === state) return [];
    return `${path} (${was === is ? 'other content' : `${was} then, ${is} now`})`;
  });
  return listed('changed on this host', changes);
}

/** Files are matched by content, because a project may be in another directory. */
function fileChanges(then: readonly FileDigest[], now: readonly FileDigest[]): string[] {
  const [gone, added] = [unmatched(then, now), unmatched(now, then)];
  // Nothing was replaced: one run merely got further than the other.
  if (gone.size === 0 || added.size === 0) return [];
  const [onlyThen, onlyNow] = [without(gone, added), without(added, gone)];
  return [
    ...listed('other content in', without(added, new Set(onlyNow))),
    ...listed('used only then', onlyThen),
    ...listed('used only now', onlyNow),
  ];
}

function unmatched(files: readonly FileDigest[], others: readonly FileDigest[]): Set<string> {
  const digests = new Set(others.map(({ sha256 }) => sha256));
  return new Set(files.filter(({ sha256 }) => !digests.has(sha256)).map(({ path }) => path));
}

function without(all: ReadonlySet<string>, others: ReadonlySet<string>): string[] {
  return [...all].filter((each) => !others.has(each));
}

function listed(label: string, names: readonly string[]): string[] {
  const more = names.length > LISTED_MAX ? ` and ${names.length - LISTED_MAX} more` : '';
  return names.length === 0 ? [] : [`${label}: ${names.slice(0, LISTED_MAX).join(', ')}${more}`];
}
