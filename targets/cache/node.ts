/** The node program: a backing store or a cache, depending on the node's index. */
import type { Env, NodeProgram } from '../../src/index.ts';
import { Cache, type CacheParts } from './caching/cache.ts';
import type { Message } from './messages.ts';
import { rolesOf } from './settings.ts';
import { BackingStore, type StoreParts } from './store/backing-store.ts';

export function isStore(env: Env<Message>): boolean {
  return rolesOf(env).stores.includes(env.nodes.indexOf(env.id));
}

/** `overrides` are the components that a planted bug replaces. */
export function programOf(
  env: Env<Message>,
  overrides: Partial<CacheParts & StoreParts> = {},
): NodeProgram<Message> {
  return isStore(env) ? new BackingStore(env, overrides) : new Cache(env, overrides);
}
