/**
 * An imported file is a separate module for each query and fragment of its URL. The id of such a module has
 * them in front of the file's name, between characters that no path has, so that its directory and extension
 * are those of the file.
 */
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const SUFFIX = /\0(.*)\0/;

/** `url` may be relative: only its query and fragment are used. */
export function withSuffixOf(url: string, file: string): string {
  const { search, hash } = new URL(url, 'file:///');
  if (search + hash === '' || !path.isAbsolute(file)) return file;
  return path.join(path.dirname(file), `\0${encodeURIComponent(search + hash)}\0${path.basename(file)}`);
}

export function fileOf(id: string): string {
  return id.replace(SUFFIX, '');
}

export function urlOf(id: string): string {
  if (!path.isAbsolute(id)) return id;
  return pathToFileURL(fileOf(id)).href + decodeURIComponent(SUFFIX.exec(id)?.[1] ?? '');
}

export function idOfUrl(url: string): string {
  return withSuffixOf(url, fileURLToPath(url));
}
