/** Copies what a simulated disk holds. */
import type { DiskEntry } from '../core/inspection.ts';
import { Directory, Symlink } from './directory.ts';

export function snapshotOf(
  directory: Directory,
  above: readonly string[] = [],
  isDurable = true,
): DiskEntry[] {
  return [...directory.entries.keys()].sort().flatMap((name): DiskEntry[] => {
    const entry = directory.entries.get(name)!;
    const path = [...above, name];
    const hasDurableName = isDurable && directory.durable.get(name) === entry;
    if (entry instanceof Directory)
      return [{ type: 'directory', path }, ...snapshotOf(entry, path, hasDurableName)];
    if (entry instanceof Symlink) return [{ type: 'symlink', path, target: entry.target }];
    const isUnsynced = !hasDurableName || entry.pendingCount > 0 || entry.hasUnwrittenBlocks;
    return [{ type: 'file', path, content: entry.content(), isUnsynced }];
  });
}
