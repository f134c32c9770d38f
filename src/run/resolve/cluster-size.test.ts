import { expect, it } from 'vitest';
import packet from '../../../nemeses/packet.ts';
import { ineffectiveFaults } from './cluster-size.ts';

it('names the line of a schedule that cannot affect one node, and not one aimed at the clients', () => {
  const faults = [
    { fault: 'packet', on: [], texts: { from: 'clients', to: 'n1' }, line: 1 },
    { fault: 'packet', on: ['n1'], line: 2 },
  ];
  const scenario = { nodes: 1, nemesisTargets: [], schedule: { file: 'faults.yaml', faults } };
  expect(ineffectiveFaults(scenario, [packet], ['net.clients'])).toEqual([
    expect.stringMatching(/^faults\.yaml:2: the nemesis "packet" cannot affect/),
  ]);
});
