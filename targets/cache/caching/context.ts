/** What the read and write paths of a cache share. */
import type { Env } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { Entries } from './entries.ts';
import type { ReplyBuffer } from './reply-buffer.ts';
import type { Stores } from './stores.ts';

export interface CacheContext {
  readonly env: Env<Message>;
  readonly stores: Stores;
  readonly entries: Entries;
  readonly replies: ReplyBuffer;
}
