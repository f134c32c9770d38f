/** One pod as `InterceptedLinks` sees it. The pod may end at any time, and its calls then have no effect. */
import type { NodeId } from '../../../core/node.ts';
import type { LinkCalls } from '../../linux/links/protocol.ts';
import type { LinkHost } from '../../linux/links/real-step-faults.ts';
import type { Answer } from '../../linux/protocol.ts';
import type { PodLink } from './pod-link.ts';

const WITHOUT_AGENT: { readonly [Name in keyof LinkCalls]: Answer<Name, LinkCalls> } = {
  intercept: null,
  linkReport: null,
  takeTraffic: null,
  clearSteps: null,
  armStep: null,
  decideStep: null,
  disarmSteps: null,
  failProxy: 0,
  healProxy: 0,
};

export function interceptingPod(node: NodeId, link: PodLink): LinkHost {
  const call: LinkHost['agent']['call'] = async (name, argument) =>
    ((await link.call(name, argument as never)) ?? WITHOUT_AGENT[name]) as never;
  return { id: node, agent: { call } };
}
