/**
 * A run continues after a hidden file has changed, or after a change by the server's start. Its load may then
 * change further files of the same database, and the copies are of use only if they include those too.
 */
import type { Catalog } from '../catalog.ts';
import type { UserFileGuard } from './user-file-guard.ts';

/** A command has one catalog. */
const guardsWithCopies = new WeakMap<Catalog, UserFileGuard[]>();

/** Call when the cluster of a check has stopped. A guard without copies is dropped, with its memory. */
export function endCheck(guard: UserFileGuard, catalog: Catalog): void {
  guard.saveChangedFiles();
  if (guard.hasCopies) guardsWithCopies.set(catalog, [...(guardsWithCopies.get(catalog) ?? []), guard]);
}

/** Call after each run. */
export function completeCopies(catalog: Catalog): void {
  for (const guard of guardsWithCopies.get(catalog) ?? []) guard.saveChangedFiles();
}
