/** The `disconnect` nemesis does to a real Node server what it does to a simulated one. */
import { it } from 'vitest';
import { expectDisconnects } from './connections.ts';

it('a server on local sees its clients disconnect', async () => {
  // On a busy machine, brief random faults can pass without a request in flight.
  const files = { 'long.yaml': '- { at: 0.2, for: 5.5, fault: disconnect, requests: 50% }' };
  await expectDisconnects('--on local --schedule long.yaml -t 6', files);
});
