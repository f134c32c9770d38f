/** A register keeps the value with the highest wall-clock timestamp. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { RequestHandler } from '../replica/request-handler.ts';
import type { Command } from '../requests.ts';
import type { DataType, Write } from '../types/data-type.ts';
import { latestOf, lwwRegister } from '../types/register.ts';
import type { Slots } from '../types/slots.ts';

class WallClockLww extends RequestHandler {
  protected override writesOf(type: DataType, object: Slots, update: Command): readonly Write[] {
    if (type !== lwwRegister) return super.writesOf(type, object, update);
    const stamp = Math.floor(this.env.now());
    const slot = object.get('');
    if (slot !== undefined && latestOf(slot).stamp > stamp) return [];
    return [{ slot: '', value: update.value, stamp }];
  }
}

const bug: Bug<Message> = {
  name: 'lww-by-wall-clock',
  formerName: 'latest-clock-wins',
  summary:
    'Last-writer-wins uses wall clocks, so an acknowledged write from a node with a slow clock is lost.',
  incident:
    'YantrikDB, https://github.com/yantrikos/yantrikdb/issues/148 (2026): conflicts were resolved by ' +
    'wall clocks instead of the documented hybrid logical clocks, so a fast clock won over newer writes.',
  caughtBy: 'sessions',
  seeds: 50,
  soak: { workload: 'causal', nemesis: 'clock' },
  program: (env) => new CrdtNode(env, { RequestHandler: WallClockLww }),
};

export default bug;
