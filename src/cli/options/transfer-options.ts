/** The options of `replay` that take a simulated failure to a real deployment. */
import { HOST_OPTIONS } from './host-options.ts';
import { KUBERNETES_OPTIONS } from './kubernetes-options.ts';
import type { OptionSpecs } from './option.ts';

export const TRANSFER_GROUPS: Readonly<Record<string, OptionSpecs>> = {
  'On a real deployment:': {
    on: {
      takes: 'NAME',
      plugin: 'deployment',
      doc: 'Run a simulated failure on local, docker, compose, netns, ssh or kubernetes',
    },
    'test-count': { takes: 'N', doc: 'The number of real runs (default: 6)' },
    form: {
      takes: 'NAME',
      doc: 'plan, faults or scenario (default: each in turn, until one shows the failure)',
    },
    'start-timeout': { takes: 'TIME', doc: 'Time for a node to start and get ready (default: as in test)' },
    nodes: { list: true, takes: 'HOSTS', doc: 'With --on ssh: one host for each node of the failure' },
  },
  'Hosts (--on ssh):': HOST_OPTIONS,
  'Cluster (--on kubernetes):': KUBERNETES_OPTIONS,
};
