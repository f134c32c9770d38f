/** Among elements inserted at the same position, each replica orders its own first. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { RequestHandler } from '../replica/request-handler.ts';
import type { DataType } from '../types/data-type.ts';
import { sequence } from '../types/sequence.ts';
import type { Slots } from '../types/slots.ts';

/** The position without its last step. Each step ends with a character that marks its side. */
function parentOf(name: string): string {
  const end = name.length - 2;
  return name.slice(0, 1 + Math.max(name.lastIndexOf('<', end), name.lastIndexOf('>', end)));
}

class LocalInsertsFirst extends RequestHandler {
  protected override readOf(type: DataType, object: Slots): unknown {
    if (type !== sequence) return super.readOf(type, object);
    const names = [...object.names()];
    const isOwn = (name: string) => object.get(name)![0]!.origin === this.state.me;
    for (let i = 1; i < names.length; i++) {
      const [first, second] = [names[i - 1]!, names[i]!];
      if (parentOf(first) !== parentOf(second) || isOwn(first) || !isOwn(second)) continue;
      names[i - 1] = second;
      names[i] = first;
    }
    return names.map((name) => object.get(name)![0]!.value);
  }
}

const bug: Bug<Message> = {
  name: 'local-inserts-first',
  formerName: 'own-first',
  summary: 'Each replica orders its own concurrent inserts first, so sequences diverge.',
  incident:
    'Yorkie, https://github.com/yorkie-team/yorkie/issues/559 (2023): concurrent inserts at the start of ' +
    'a text left two clients with different texts.',
  caughtBy: 'list-order',
  seeds: 50,
  soak: { workload: 'sequence' },
  program: (env) => new CrdtNode(env, { RequestHandler: LocalInsertsFirst }),
};

export default bug;
