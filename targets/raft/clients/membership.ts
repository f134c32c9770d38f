/**
 * The admin client for the `membership` nemesis. It reads the configuration, requests a change conditional on
 * it, and retries if the configuration has changed in between.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { readMembersSince, readOutcome, writeChange } from '../admin.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';

const NOTHING = new Uint8Array(0);

export class MembershipClient implements ClientProgram<Message> {
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node);
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    const f = op.f === 'join' ? 'join' : 'leave';
    const node = String(op.value);
    this.#caller.admin('members', NOTHING, (response) => {
      const { since, members } = readMembersSince(response!);
      const isChanging = members.learners.includes(node);
      if (!isChanging && members.voters.includes(node) === (f === 'join')) done({ type: 'ok', value: node });
      else
        this.#caller.admin(f, writeChange({ node, since }), (outcome) => {
          const result = readOutcome(outcome!);
          if (result === 'outdated') this.invoke(op, done);
          else if (result === 'done') done({ type: 'ok', value: node });
          else done({ type: 'fail', error: 'precondition-failed' });
        });
    });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'reply') this.#caller.onReply(from, message);
  }

  close(): void {
    this.#caller.cancel();
  }
}
