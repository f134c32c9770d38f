/**
 * The base class of the planted bugs: a group with its invariant assertions disabled. A bug must be caught
 * from the outside, by a checker or a state invariant, and not by the node itself.
 */
import type { Env, NodeProgram } from '../../src/index.ts';
import type { GroupOptions } from './consensus/core.ts';
import { RaftGroup } from './consensus/group.ts';
import type { Message } from './messages.ts';
import { PARTS, type Parts } from './server.ts';
import { StoreServer } from './store-server.ts';

export class UncheckedGroup extends RaftGroup {
  protected override invariantViolated(): void {}
}

/** The server with a different group class. */
export function withGroup(
  Group: new (env: Env<Message>, options: GroupOptions) => RaftGroup,
): (env: Env<Message>) => NodeProgram<Message> {
  return withParts({ group: (env, options) => new Group(env, options) });
}

/** The server with some of its parts replaced. */
export function withParts(parts: Partial<Parts>): (env: Env<Message>) => NodeProgram<Message> {
  const group: Parts['group'] = (env, options) => new UncheckedGroup(env, options);
  return (env) => new StoreServer(env, { parts: { ...PARTS, group, ...parts } });
}
