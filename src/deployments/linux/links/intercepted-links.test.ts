/** Hosts that join during a run, as pods do. `test/deployments` tests the faults themselves. */
import { expect, it } from 'vitest';
import { FaultlineError } from '../../../core/errors.ts';
import { InterceptedLinks } from './intercepted-links.ts';

const SPEC = { needs: ['net.steps'], events: { onFailure: expect.unreachable } };

it('a new host gets the active faults, and not those that were healed', async () => {
  const links = InterceptedLinks.create(SPEC, {});
  const { steps, proxy } = links.faultsFor({});
  const firstCalls = async (id) => {
    const names = [];
    await links.attach({ id, agent: { call: async (name) => names.push(name) && null } });
    return names.filter((name) => name !== 'linkReport');
  };
  await steps.arm({ action: 'reset', nodes: ['api'], step: '*', at: 'reply' });
  await proxy.fail([{ from: 'api', to: 'db' }], { mode: 'silent' });
  expect(await firstCalls('db')).toEqual(['intercept', 'armStep', 'failProxy']);
  expect(await firstCalls('cache')).toEqual(['intercept', 'armStep']);
  await links.lift();
  expect(await firstCalls('db')).toEqual(['intercept']);
});

it.each([
  ['lacks NFQUEUE', 'no-packet-queue', 'no-interception'],
  ['is too old to know the call', 'agent-failed', 'no-interception'],
  ['has died', 'agent-lost', 'agent-lost'],
])('if the agent %s, the error %s is reported as %s', async (_, given, code) => {
  const agent = { call: () => Promise.reject(new FaultlineError(given, 'the cause')) };
  await expect(InterceptedLinks.open(SPEC, { hosts: [{ id: 'db', agent }] })).rejects.toMatchObject({
    code,
    message: expect.stringContaining('the cause'),
  });
});
