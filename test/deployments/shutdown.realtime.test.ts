import { describe } from 'vitest';
import netns from '../../src/deployments/netns.ts';
import { nightly, scaled } from '../tiers.ts';
import { inFlightTests, installationTest, shutdownTests } from './shutdown.ts';

const { available, reason } = await netns.available();

describe.runIf(available)(available ? 'netns' : `netns: NOT TESTED, ${reason}`, () =>
  shutdownTests('netns', scaled(['keep-alive'], undefined)),
);
describe('local', () => {
  shutdownTests('local', ['close']);
  // In CI, the simulator runs these cases.
  nightly(() => inFlightTests('local'));
  installationTest('local');
});
