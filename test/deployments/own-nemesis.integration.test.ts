/** The commands of a nemesis on simulated nodes. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { CAN_RUN_GUESTS, withGuests } from '../conformance/native/guest.ts';
import { commandTest, runNemesis } from './own-nemesis.ts';

const EXAMPLE = path.join(import.meta.dirname, '../../examples/starter/lose-snapshots.ts');

describe.runIf(CAN_RUN_GUESTS)(withGuests('sim'), () => {
  commandTest('sim');

  it('the example of the guide takes effect', async () => {
    const { valid, reasons } = await runNemesis(EXAMPLE, { nemesisIntervalS: 0.2 });
    expect([valid, reasons]).toEqual([true, []]);
  });
});
