/** The documented ClusterRoles grant what the code asks for, and nothing else. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { WEBHOOK_PERMISSIONS } from '../../src/deployments/kubernetes/fence/webhook.ts';
import { ROLE_FILE, RUN_PERMISSIONS } from '../../src/deployments/kubernetes/permissions.ts';
import { MANIFESTS_PERMISSIONS } from '../../src/deployments/kubernetes/pods/permissions.ts';

/** A run does not ask for these in advance: `heal` needs the first two, and the others are optional. */
const UNCHECKED = [
  'list /namespaces',
  'get coordination.k8s.io/leases',
  'list /services',
  'get discovery.k8s.io/endpointslices',
  'list /persistentvolumes',
  'list storage.k8s.io/storageclasses',
];

const roles = parseAllDocuments(readFileSync(new URL(`../../${ROLE_FILE}`, import.meta.url), 'utf8'));
const [runner, manifests, webhook] = roles.map((role) =>
  role
    .toJS()
    .rules.flatMap(({ apiGroups: [group], resources, verbs }) =>
      resources.flatMap((resource) => verbs.map((verb) => `${verb} ${group}/${resource}`)),
    ),
);
const namesOf = (permissions) =>
  permissions.map(({ verb, group, resource }) => `${verb} ${group}/${resource}`);

it('the first role is enough for the bundled systems', () => {
  expect(runner).toEqual(expect.arrayContaining(namesOf(RUN_PERMISSIONS)));
});

it('the first two roles are exactly what manifests may need', () => {
  const needed = [...namesOf([...RUN_PERMISSIONS, ...MANIFESTS_PERMISSIONS]), ...UNCHECKED];
  expect(new Set([...runner, ...manifests])).toEqual(new Set(needed));
});

it('the third role is exactly what the webhook needs', () => {
  expect(webhook).toEqual(namesOf(WEBHOOK_PERMISSIONS));
});
