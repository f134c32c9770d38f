/**
 * Takes the fingerprint of this host for a run of native programs. It reads only files that a run of this
 * process has used, and never those that a stored fingerprint names.
 */
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { release } from 'node:os';
import {
  FINGERPRINT_ENTRIES_MAX,
  type FileDigest,
  type Fingerprint,
  type HostLookup,
  type HostPath,
  type NativeInput,
} from '../core/fingerprint.ts';

/** Offsets in the header of a 64-bit ELF file, and in an entry of its table of segments. */
const ELF = { TABLE: 32, ENTRY_BYTES: 54, ENTRY_COUNT: 56 } as const;
const SEGMENT = { OFFSET: 8, BYTES: 32 } as const;
const PT_INTERP = 3;
/** Of a larger data file, only the size is compared. */
const DIGESTED_BYTES_MAX = 16 << 20;
const SHORT_DIGEST_LENGTH = 12;

interface Examined {
  readonly sha256: string;
  readonly interpreter: string | undefined;
}

/** By the identity of a file, since a program may be rebuilt while this process lives. */
const examined = new Map<string, Examined>();

/** The field to spread into what is stored; empty for a run without native programs. */
export function fingerprintField(
  nativeFiles: readonly NativeInput[] = [],
  lookups?: readonly HostLookup[],
): { fingerprint?: Fingerprint } {
  if (nativeFiles.length === 0) return {};
  const code = new Set(nativeFiles);
  const paths = lookups
    ?.filter(({ path }) => !code.has(path))
    .slice(0, FINGERPRINT_ENTRIES_MAX)
    .map(withDigest);
  return {
    fingerprint: { files: digestsOf(nativeFiles), cpu: cpu(), kernel: release(), ...(paths && { paths }) },
  };
}

function withDigest({ path, state, isRead }: HostLookup): HostPath {
  try {
    const stats = isRead ? statSync(path) : undefined;
    if (stats?.isFile() && stats.size <= DIGESTED_BYTES_MAX)
      return { path, state: `${state} #${examine(path).sha256.slice(0, SHORT_DIGEST_LENGTH)}` };
  } catch {
    // The file is gone or unreadable by now.
  }
  return { path, state };
}

function digestsOf(files: readonly NativeInput[]): FileDigest[] {
  const digests = new Map<string, string>();
  const pending = new Set(files);
  for (const file of pending) {
    if (typeof file !== 'string') {
      digests.set(file.path, file.sha256);
      continue;
    }
    try {
      const path = realpathSync(file);
      const { sha256, interpreter } = examine(path);
      digests.set(path, sha256);
      // The real kernel maps the dynamic linker, so the simulator sees no call for it.
      if (interpreter !== undefined) pending.add(interpreter);
    } catch {
      // A file that is gone or unreadable by now is no reason to lose the run.
    }
  }
  const paths = [...digests.keys()].sort().slice(0, FINGERPRINT_ENTRIES_MAX);
  return paths.map((path) => ({ path, sha256: digests.get(path)! }));
}

function examine(path: string): Examined {
  const { dev, ino, size, ctimeMs } = statSync(path);
  const identity = [dev, ino, size, ctimeMs].join();
  if (!examined.has(identity)) {
    const content = readFileSync(path);
    const sha256 = createHash('sha256').update(content).digest('hex');
    examined.set(identity, { sha256, interpreter: interpreterOf(content) });
  }
  return examined.get(identity)!;
}

function interpreterOf(content: Buffer): string | undefined {
  if (content.toString('latin1', 0, 5) !== '\x7fELF\x02') return undefined;
  const long = (at: number): number => Number(content.readBigUInt64LE(at));
  for (let i = 0; i < content.readUInt16LE(ELF.ENTRY_COUNT); i++) {
    const entry = long(ELF.TABLE) + i * content.readUInt16LE(ELF.ENTRY_BYTES);
    if (content.readUInt32LE(entry) !== PT_INTERP) continue;
    const start = long(entry + SEGMENT.OFFSET);
    return content.toString('utf8', start, start + long(entry + SEGMENT.BYTES) - 1);
  }
  return undefined;
}

function cpu(): Fingerprint['cpu'] {
  const text = cpuInfo();
  const field = (name: string): string | undefined =>
    new RegExp(`^${name}\\s*: (.*)$`, 'm').exec(text)?.[1]?.trim();
  return { model: field('model name') ?? 'unknown', features: field('flags')?.split(' ').sort() ?? [] };
}

function cpuInfo(): string {
  try {
    return readFileSync('/proc/cpuinfo', 'utf8');
  } catch {
    return '';
  }
}
