/** Where faultline keeps what it can make again. */
import { homedir } from 'node:os';
import path from 'node:path';

export function cacheDirectory(name: 'prepared' | 'images' | 'checked' | 'code'): string {
  return path.resolve(process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'), 'faultline', name);
}
