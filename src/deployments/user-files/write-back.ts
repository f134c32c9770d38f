/** Applies what a run has done to the paths of `mayChange` in its private view to the user's real files. */
import * as fs from 'node:fs';
import path from 'node:path';
import { statsOf } from './file-listing.ts';

export interface ViewedFiles {
  /** The path through which this process reaches `/` of the view. */
  readonly root: string;
  /** When the view was made. */
  readonly sinceMs: number;
}

/** A path that is a file, a directory or missing in the view becomes the same in the real file system. */
export function writeBack(view: ViewedFiles, paths: readonly string[]): void {
  const gone: string[] = [];
  for (const each of paths) copyChanges(view, each, gone);
  // Last, because the view still reads a renamed directory from its old place.
  for (const each of gone) fs.rmSync(each, { recursive: true, force: true });
}

function copyChanges(view: ViewedFiles, file: string, gone: string[]): void {
  const source = view.root + file;
  const [viewed, real] = [statsUnlessMissing(source), statsOf(file)];
  if (viewed === undefined) {
    // The view may not show a file that the user has created meanwhile.
    if (real !== undefined && real.ctimeMs <= view.sinceMs) gone.push(file);
    return;
  }
  if (real !== undefined && isUnchanged(viewed, real)) return;
  if (!viewed.isDirectory() && !viewed.isFile() && !viewed.isSymbolicLink()) return;
  const isReused = viewed.isDirectory() ? real?.isDirectory() : viewed.isFile() && real?.isFile();
  if (!isReused) fs.rmSync(file, { recursive: true, force: true });
  fs.mkdirSync(viewed.isDirectory() ? file : path.dirname(file), { recursive: true });
  if (viewed.isFile()) fs.copyFileSync(source, file);
  else if (viewed.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(source), file);
  else
    for (const name of new Set([...fs.readdirSync(source), ...fs.readdirSync(file)]))
      copyChanges(view, path.join(file, name), gone);
  fs.lchownSync(file, viewed.uid, viewed.gid);
  if (!viewed.isSymbolicLink()) fs.chmodSync(file, viewed.mode);
  if (!viewed.isDirectory()) fs.lutimesSync(file, viewed.atimeMs / 1000, viewed.mtimeMs / 1000);
}

/** A directory is known to be unchanged only if the view has the real one, as it has the run's directory. */
function isUnchanged(viewed: fs.Stats, real: fs.Stats): boolean {
  if (viewed.isDirectory()) return viewed.dev === real.dev && viewed.ino === real.ino;
  return viewed.mode === real.mode && viewed.size === real.size && viewed.mtimeMs === real.mtimeMs;
}

/** Any other error must not pass for a deletion. */
function statsUnlessMissing(file: string): fs.Stats | undefined {
  return fs.lstatSync(file, { throwIfNoEntry: false });
}
