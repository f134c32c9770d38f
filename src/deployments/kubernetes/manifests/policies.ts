/** Makes role bindings, network policies and pod affinities refer to the run's namespace. */
import { OWN_POD_LABEL } from '../own-pods.ts';
import type { Findings } from './findings.ts';
import { type Manifest, namesOf, ofKind, podsOf, removeFields, titleOf } from './manifest.ts';
import { DEFAULT_ACCOUNT } from './selection.ts';
import type { ResourceOf, SelectorShape } from './shapes.ts';

export interface Move {
  readonly from: string;
  readonly to: string;
  /** The labels of the former namespace, if the manifests define it. */
  readonly labels: Readonly<Record<string, string>>;
}

const NAME_LABEL = 'kubernetes.io/metadata.name';
const CLIENTS = 'clients';

export function movePolicies(manifests: readonly Manifest[], move: Move, findings: Findings): void {
  const accounts = namesOf(manifests, 'ServiceAccount');
  for (const binding of ofKind(manifests, 'RoleBinding')) moveSubjects(binding, accounts, move, findings);
  for (const policy of ofKind(manifests, 'NetworkPolicy')) {
    const { ingress = [], egress = [] } = policy.object.spec;
    const peers = [...ingress.flatMap(({ from = [] }) => from), ...egress.flatMap(({ to = [] }) => to)];
    for (const { namespaceSelector } of peers) moveSelector(namespaceSelector, move);
    if (admitClients(policy.object.spec)) findings.note("opened for faultline's client pod", titleOf(policy));
  }
  for (const { manifest, value } of podsOf(manifests))
    for (const field of ['podAffinity', 'podAntiAffinity'] as const) {
      const rules = value.spec.affinity?.[field];
      const preferred = rules?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
      const required = rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
      for (const term of [...required, ...preferred.map(({ podAffinityTerm }) => podAffinityTerm)]) {
        term.namespaces &&= term.namespaces.map((each) => (each === move.from ? move.to : each));
        moveSelector(term.namespaceSelector, move);
        const isWider =
          term.namespaceSelector !== undefined || term.namespaces?.some((each) => each !== move.to);
        // The scheduler would also keep the pods of those namespaces away from the run's machines.
        if (field === 'podAffinity' || !isWider) continue;
        removeFields(term, ['namespaces', 'namespaceSelector']);
        findings.note("anti-affinity limited to the run's namespace", titleOf(manifest));
      }
    }
}

function moveSubjects(
  binding: Manifest<ResourceOf<'RoleBinding'>>,
  accounts: readonly string[],
  { from, to }: Move,
  findings: Findings,
): void {
  binding.object.subjects &&= binding.object.subjects.flatMap((subject) => {
    const { kind, name, namespace } = subject;
    const [, prefix, owner, rest = ''] = /^(system:serviceaccounts?:)([^:]+)(:.*)?$/.exec(name) ?? [];
    const isDefined = accounts.includes(name) && name !== DEFAULT_ACCOUNT;
    if (kind === 'ServiceAccount' && (!namespace || namespace === from || isDefined))
      return { ...subject, namespace: to };
    if (kind !== 'ServiceAccount' && owner === from) return { ...subject, name: `${prefix}${to}${rest}` };
    findings.note('subjects outside the run removed from', titleOf(binding));
    return [];
  });
}

/** The run's namespace has none of the former one's labels, so it is selected by its name. */
function moveSelector(selector: SelectorShape | undefined, { from, to, labels }: Move): void {
  const known: Record<string, string> = { name: from, ...labels, [NAME_LABEL]: from };
  const wanted = Object.entries(selector?.matchLabels ?? {});
  if (wanted.length > 0 && wanted.every(([key, value]) => known[key] === value))
    selector!.matchLabels = { [NAME_LABEL]: to };
  for (const expression of selector?.matchExpressions ?? [])
    if ([NAME_LABEL, 'name'].includes(expression.key) && expression.values?.includes(from)) {
      expression.key = NAME_LABEL;
      expression.values = expression.values.map((each) => (each === from ? to : each));
    }
}

/**
 * Returns whether the policy has changed. A separate policy would not do: it would isolate the pods that no
 * policy selects.
 */
function admitClients(spec: ResourceOf<'NetworkPolicy'>['spec']): boolean {
  const { policyTypes = [], podSelector = {}, ingress = [], egress = [] } = spec;
  const limitsIngress = policyTypes.length === 0 || policyTypes.includes('Ingress');
  const limitsEgress = policyTypes.length === 0 ? egress.length > 0 : policyTypes.includes('Egress');
  const { matchLabels = {}, matchExpressions = [] } = podSelector;
  const selectsClients =
    Object.keys(matchLabels).length === 0 &&
    matchExpressions.every(({ operator }) => operator === 'NotIn' || operator === 'DoesNotExist');
  if (limitsIngress)
    spec.ingress = [...ingress, { from: [{ podSelector: { matchLabels: { [OWN_POD_LABEL]: CLIENTS } } }] }];
  if (!limitsEgress || !selectsClients) return limitsIngress;
  const others = { key: OWN_POD_LABEL, operator: 'NotIn', values: [CLIENTS] };
  spec.podSelector = { matchExpressions: [...matchExpressions, others] };
  return true;
}
