/** The sketch uses 16-bit counters that wrap around instead of saturating. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CountMin, DEPTH, WIDTH } from '../meter/count-min.ts';
import { LimiterNode } from '../node.ts';

class WrappingCounters extends CountMin {
  protected override newCells(): Uint16Array {
    return new Uint16Array(WIDTH * DEPTH);
  }

  protected override addTo(cell: number, amount: number): void {
    this.cells[cell] = this.cells[cell]! + amount;
  }
}

const bug: Bug<Message> = {
  name: 'counters-overflow',
  summary: 'Usage counters wrap around, so the heaviest users are underestimated.',
  incident:
    'RedisBloom, https://github.com/RedisBloom/RedisBloom/issues/574 (2022): CMS.INCRBY by more than one ' +
    'could skip the maximum value, and the counter silently wrapped around.',
  caughtBy: 'estimates',
  seeds: 50,
  soak: { workload: 'usage' },
  program: (env) => new LimiterNode(env, { counts: () => new WrappingCounters() }),
};

export default bug;
