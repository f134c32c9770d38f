/**
 * Builds the servers of the planted bugs, with the group's invariant assertions disabled. A bug must be
 * caught from the outside, by a checker or a state invariant, and not by the node itself.
 */
import type { ProgramFactory } from '../../src/index.ts';
import { type Components, RaftGroup } from './consensus/group.ts';
import type { Message } from './messages.ts';
import { PARTS, type Parts } from './server.ts';
import { StoreServer } from './store-server.ts';

/** The server with some components of its group replaced, or with a subclass of the group. */
export function withComponents(overrides: Partial<Components>, Group = RaftGroup): ProgramFactory<Message> {
  return withParts({ group: uncheckedGroup(overrides, Group) });
}

/** The server with some of its parts replaced. */
export function withParts(parts: Partial<Parts>): ProgramFactory<Message> {
  const group = uncheckedGroup({}, RaftGroup);
  return (env) => new StoreServer(env, { parts: { ...PARTS, group, ...parts } });
}

function uncheckedGroup(overrides: Partial<Components>, Group: typeof RaftGroup): Parts['group'] {
  return (env, options) => new Group(env, options, { onInvariantViolated: () => {}, ...overrides });
}
