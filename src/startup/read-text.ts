/**
 * Reads a UTF-8 file. Node 20 decodes UTF-8 several times as slowly as it copies ASCII, which most code is.
 */
import { isAscii } from 'node:buffer';
import { readFileSync } from 'node:fs';

export function readText(file: string | URL): string {
  const bytes = readFileSync(file);
  return bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');
}
