/** While the tracer's own time stamp counter is disabled, nothing else in its process may notice. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ints } from '../abi/words.ts';
import { whyNoAddon } from './addon.ts';
import { TracerHost, TSC } from './host.ts';

const PR_GET_TSC = 25;
/** A module without memory pages, whose function `load` reads the address 0. */
const OUT_OF_BOUNDS = Buffer.from(
  '0061736d010000000104016000000302010005030100000708' + '01046c6f616400000a0a01080041002802001a0b',
  'hex',
);
const obstacle = whyNoAddon();

describe.runIf(obstacle === undefined)(`the tracer${obstacle ? `: NOT TESTED, ${obstacle}` : ''}`, () => {
  const state = ints(0);
  let host: TracerHost;
  beforeEach(() => {
    host = TracerHost.shared();
    host.addGuest();
  });
  afterEach(() => host.removeGuest());

  it('can read the clock while its counter is disabled', () => {
    const beforeNs = process.hrtime.bigint();
    // A garbage collection reads the clock too, and so may enable the counter at any time.
    const states = Array.from({ length: 100 }, () => {
      host.disableCounter();
      host.call('prctl', PR_GET_TSC, state);
      expect(process.hrtime.bigint()).toBeGreaterThanOrEqual(beforeNs);
      return state.readInt32LE();
    });
    expect(states).toContain(TSC.SIGSEGV);
  });

  it('starts children whose counter works', async () => {
    for (let i = 0; i < 3; i++) {
      host.disableCounter();
      expect(await once(spawn('/bin/true', { stdio: 'ignore' }), 'exit')).toEqual([0, null]);
    }
  });

  it("leaves WebAssembly's faults to Node", () => {
    const { load } = new WebAssembly.Instance(new WebAssembly.Module(OUT_OF_BOUNDS)).exports;
    host.disableCounter();
    expect(load).toThrow('out of bounds');
  });
});
