/** What reaches outside the run's namespace is rejected by name, or replaced and listed. */
import { describe, expect, it } from 'vitest';
import { isolated, object, POD_KINDS, RUN, rejection, service, WEB, workload } from './testing/samples.ts';

const other = (kind, apiVersion = 'v1', fields = {}) => ({ ...object(kind, 'x', fields), apiVersion });
const withAnnotations = (annotations) => object('ConfigMap', 'x', { metadata: { annotations } });

describe('kinds', () => {
  it.each([
    other('Namespace'),
    other('Ingress', 'extensions/v1beta1'),
    other('HTTPRoute', 'gateway.networking.k8s.io/v1'),
    other('ResourceQuota'),
    other('ServiceMonitor', 'monitoring.coreos.com/v1'),
    withAnnotations({ 'helm.sh/hook': 'test' }),
    withAnnotations({ 'helm.sh/hook': 'pre-delete, post-upgrade' }),
    workload('ReplicaSet', 'x', { metadata: { ownerReferences: [{ kind: 'Deployment', name: 'web' }] } }),
    object('ConfigMap', 'kube-root-ca.crt'),
    object('ServiceAccount', 'default'),
  ])('leaves out and lists a $kind', (each) => {
    const { objects, notes } = isolated([WEB, each]);
    expect(objects.map(({ kind }) => kind)).toEqual(['Deployment']);
    expect(notes).toEqual([expect.stringMatching(`^left out.*: ${each.kind}/${each.metadata.name}$`)]);
  });

  it.each([
    [other('ClusterRole', 'rbac.authorization.k8s.io/v1'), 'whole cluster', 'ClusterRole'],
    [other('PersistentVolume'), 'whole cluster', 'PersistentVolume'],
    [other('DaemonSet', 'apps/v1'), 'every machine', 'DaemonSet'],
    [other('Endpoints'), 'addresses outside', 'Endpoints'],
    [other('Kafka', 'kafka.strimzi.io/v1'), 'cannot confine', 'Kafka'],
    [other('Service', 'serving.knative.dev/v1'), 'cannot confine', 'Service/x'],
    [other('constructor'), 'cannot confine', 'constructor'],
  ])('rejects a $0.kind unless it is omitted', (each, reason, entry) => {
    expect(rejection([WEB, each])).toMatch(
      new RegExp(`^app.yaml, line 2: ${each.kind}/x .*${reason}.*omit: \\[${entry}\\]$`, 's'),
    );
    expect(isolated([WEB, each], { omit: [entry] }).objects).toHaveLength(1);
  });

  it.each([
    [[other('Deployment', 'extensions/v1beta1')], 'change it to apps/v1'],
    [[WEB], 'Deployment/web is already defined in app.yaml, line 1'],
    [[workload('StatefulSet', 'web')], 'both have a node or role "web"'],
    [[workload('StatefulSet', 'db'), workload('Pod', 'db-0')], 'both have a node or role "db-0"'],
    [[workload('Pod', 'faultline-clients')], 'reserved'],
    [[workload('Job', 'j', { container: { name: 'faultline' } })], 'a container named "faultline"'],
    [[workload('Deployment', 'big', { spec: { replicas: 1e9 } })], 'more than 99 pods'],
    [[workload('Pod', 'p', { container: { env: [{ name: 'A', value: 1 }] } })], 'must be a string; quote it'],
    [[object('Deployment', 'd')], 'Deployment/d is invalid: spec is missing'],
    [[{ apiVersion: 'v1', metadata: { name: 'x' } }], 'line 2: kind is missing'],
    [[other('service')], 'did you mean "Service"?'],
    [['text'], 'the document must be a map'],
    [['a', 'b'].map((name) => service(name, {}, { namespace: name })), '"b", and Service/a in "a"'],
  ])('says why it rejects case %#', (objects, message) => {
    expect(rejection([WEB, ...objects])).toContain(message);
  });

  it('reports all problems at once, and misspelled exceptions', () => {
    const bad = workload('Pod', 'p', { pod: { hostPID: true, volumes: [{ name: 'v', nfs: {} }] } });
    expect(rejection([bad, other('DaemonSet'), other('Node')])).toMatch(
      /^the manifests have 4 problems.*omit: \[DaemonSet, Node, Pod\/p\].*share: \[p\.nfs\]$/s,
    );
    expect(rejection([WEB], { omit: ['Deploymnt'] })).toContain('did you mean "Deployment"');
    expect(rejection([WEB], { share: ['web.hostPath'] })).toContain('web.hostPath');
    expect(rejection([service('web')])).toContain('no Deployment');
  });
});

it('names the nodes, the Jobs and the ports', () => {
  const ports = [
    { name: 'sql', containerPort: 5432 },
    { containerPort: 9187 },
    { containerPort: 53, protocol: 'UDP' },
  ];
  const scaler = { scaleTargetRef: { kind: 'Deployment', name: 'api' }, minReplicas: 2 };
  const application = isolated([
    WEB,
    workload('Deployment', 'api'),
    other('HorizontalPodAutoscaler', 'autoscaling/v2', { spec: scaler }),
    workload('Deployment', 'off', { spec: { replicas: 0 } }),
    workload('StatefulSet', 'db', { spec: { replicas: 2, ordinals: { start: 3 } }, container: { ports } }),
    workload('Job', 'migrate', { metadata: { annotations: { 'helm.sh/hook': 'pre-upgrade,post-install' } } }),
    workload('Job', 'later', { spec: { suspend: true } }),
    service('db', {
      clusterIP: 'None',
      ports: [
        { port: 1, targetPort: 'sql' },
        { port: 2, protocol: 'UDP' },
      ],
    }),
    service('one', { selector: { 'statefulset.kubernetes.io/pod-name': 'db-4' } }),
  ]);
  expect(application.owners.map(({ nodes }) => nodes)).toEqual([
    ['web'],
    ['api-1', 'api-2'],
    [],
    ['db-3', 'db-4'],
  ]);
  expect(application.jobs).toEqual(['migrate']);
  expect(application.services).toEqual([
    { name: 'db', isHeadless: true, owners: ['db'], ports: [{ port: 1, targetPort: 5432 }] },
    { name: 'one', isHeadless: false, owners: ['db'], ports: [{ port: 80, targetPort: 80 }] },
  ]);
  expect(application.ports.db).toEqual([5432, 80, 9187]);
});

describe.each(POD_KINDS)('the pods of a %s', (kind) => {
  const app = (parts) => [WEB, workload(kind, 'x', parts)];
  const init = (securityContext) => ({ pod: { initContainers: [{ name: 'i', securityContext }] } });
  const volume = (source) => ({
    pod: { volumes: [{ name: 'v', ...source }] },
    container: { volumeMounts: [{ name: 'v' }] },
  });

  it('get nothing of the machine, unless it is shared', () => {
    for (const field of ['hostNetwork', 'hostPID', 'hostIPC'])
      expect(rejection(app({ pod: { [field]: true } }))).toContain(`${kind}/x has ${field}`);
    const sources = ['hostPath', 'nfs', 'iscsi', 'csi', 'awsElasticBlockStore', 'ofTheFuture'];
    for (const [parts, field] of [
      ...sources.map((source) => [volume({ [source]: {} }), source]),
      [init({ privileged: true }), 'privileged'],
      [init({ capabilities: { add: ['NET_RAW', 'CAP_SYS_TIME'] } }), 'capabilities'],
    ]) {
      expect(rejection(app(parts))).toContain(`share: [x.${field}]`);
      expect(isolated(app(parts), { share: [`x.${field}`] }).notes).toEqual([
        `used as it is, as requested: x.${field}`,
      ]);
    }
  });

  it('lose their host ports, priority and existing volumes', () => {
    const claim = { spec: { volumeName: 'outside', dataSource: { name: 'outside' } } };
    const { objects, notes } = isolated(
      app({
        pod: {
          ...{ priorityClassName: 'outside', nodeName: 'outside', hostNetwork: false },
          volumes: [{ name: 'v', ephemeral: { volumeClaimTemplate: claim } }],
        },
        container: { ports: [{ containerPort: 80, hostPort: 80 }] },
      }),
    );
    expect(JSON.stringify(objects)).not.toMatch(/outside|hostPort/);
    expect(notes.filter((note) => note.endsWith(`${kind}/x`))).toHaveLength(4);
  });

  it('need what they refer to', () => {
    const key = (name) => ({
      container: { env: [{ name: 'A', valueFrom: { secretKeyRef: { name, key: 'k' } } }] },
    });
    for (const [parts, message] of [
      [key('gone'), 'needs Secret/gone'],
      [key('s'), 'needs the key "k", which Secret/s lacks'],
      [{ container: { envFrom: [{ configMapRef: { name: 'c' } }] } }, 'needs ConfigMap/c'],
      [volume({ secret: { secretName: 't' } }), 'needs Secret/t'],
      [volume({ projected: { sources: [{ configMap: { name: 'c' } }] } }), 'needs ConfigMap/c'],
      [volume({ persistentVolumeClaim: { claimName: 'data' } }), 'needs PersistentVolumeClaim/data'],
      [{ pod: { serviceAccountName: 'a' } }, 'needs ServiceAccount/a'],
    ])
      expect(rejection([...app(parts), object('Secret', 's')])).toContain(`${kind}/x ${message}`);
    expect(isolated(app(volume({ secret: { secretName: 't', optional: true } }))).notes).toEqual([]);
    expect(isolated(app({ pod: { imagePullSecrets: [{ name: 'pull' }] } })).notes[0]).toMatch(/lack: pull$/);
    const role = object('Role', 'r', { rules: [{ resources: ['secrets'], verbs: ['create'] }] });
    expect(isolated([...app(key('gone')), role]).notes[0]).toMatch(/creates them: Secret\/gone$/);
  });
});

it.each([{ volumeName: 'pv' }, { selector: {} }, { dataSourceRef: {} }, { storageClassName: '' }])(
  'a claim with %j gets a new volume',
  (spec) => {
    const { objects, notes } = isolated([
      object('PersistentVolumeClaim', 'c', { spec }),
      workload('StatefulSet', 'db', {
        spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] },
      }),
      workload('Job', 'j', {
        pod: { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data-db-0' } }] },
      }),
    ]);
    expect([objects[0].spec, objects[1].spec.volumeClaimTemplates[0].spec]).toEqual([{}, {}]);
    expect(notes).toEqual([expect.stringMatching(/empty volume.*PersistentVolumeClaim\/c, StatefulSet\/db/)]);
  },
);

it.each([
  [
    { type: 'LoadBalancer', loadBalancerIP: '192.0.2.1', externalTrafficPolicy: 'Local' },
    { type: 'ClusterIP' },
  ],
  [{ type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] }, { type: 'ClusterIP' }],
  [{ externalIPs: ['192.0.2.1'] }, {}],
  [{ clusterIP: '192.0.2.1', clusterIPs: ['192.0.2.1'] }, {}],
])('a Service with %j stays inside', (given, expected) => {
  const { objects, notes } = isolated([WEB, service('web', given)]);
  expect(objects[1].spec).toEqual(service('web', expected).spec);
  expect(notes).toEqual([expect.stringMatching(/: Service\/web$/)]);
});

it('rejects an ExternalName, and the use of a fixed cluster IP', () => {
  expect(rejection([WEB, service('db', { type: 'ExternalName' })])).toContain('share: [db.externalName]');
  const using = (host) => [
    service('db', { clusterIP: '192.0.2.1' }),
    workload('Pod', 'p', { container: { args: [host] } }),
  ];
  expect(rejection(using('192.0.2.1:80'))).toContain('Pod/p has the cluster IP of Service/db');
  expect(isolated(using('192.0.2.10')).objects).toHaveLength(2);
});

it('removes the state of an export, and what controllers act on', () => {
  const kept = {
    'checksum/config': '1',
    'kubectl.kubernetes.io/default-container': 'main',
    'a.example/shared': '1',
  };
  const outward = {
    'external-dns.alpha.kubernetes.io/hostname': 'x',
    'eks.amazonaws.com/role-arn': 'x',
    'reflector.v1.k8s.emberstack.com/reflection-allowed': 'true',
  };
  const metadata = {
    ...{ uid: 'u', resourceVersion: '1', finalizers: ['f'], ownerReferences: [{ kind: 'K', name: 'n' }] },
    annotations: { ...kept, ...outward, 'kubectl.kubernetes.io/last-applied-configuration': '{}' },
    labels: { app: 'a', 'azure.workload.identity/use': 'true' },
  };
  const job = workload('Job', 'j', { spec: { selector: { matchLabels: { 'controller-uid': 'u' } } } });
  job.spec.template.metadata = { labels: { 'controller-uid': 'u' }, annotations: outward };
  const token = object('Secret', 't', {
    type: 'kubernetes.io/service-account-token',
    data: { token: 'eA==' },
  });
  const { objects, notes } = isolated([{ ...workload('Pod', 'p', { metadata }), status: {} }, job, token], {
    share: ['a.example/shared'],
  });
  expect(objects[0].metadata).toEqual({ name: 'p', namespace: RUN, annotations: kept, labels: { app: 'a' } });
  expect(JSON.stringify(objects)).not.toMatch(/status|controller-uid|role-arn|eA==/);
  for (const name of [...Object.keys(outward), 'finalizers', 'ownerReferences'])
    expect(notes.join()).toContain(name);
});

describe('policies', () => {
  const metadata = { namespace: 'prod' };
  const byName = (name) => ({ matchLabels: { 'kubernetes.io/metadata.name': name } });
  const policy = (spec) => isolated([WEB, object('NetworkPolicy', 'n', { metadata, spec })]).objects[1].spec;
  const clients = { from: [{ podSelector: { matchLabels: { 'faultline.part': 'clients' } } }] };

  it('bind roles only to subjects of the run', () => {
    const account = (namespace) => ({ kind: 'ServiceAccount', name: 'a', namespace });
    const group = (name) => ({ kind: 'Group', name });
    const subjects = [
      account('prod'),
      account('other'),
      group('system:serviceaccounts:prod'),
      group('admins'),
    ];
    const { objects, notes } = isolated([WEB, object('RoleBinding', 'b', { metadata, subjects })]);
    expect(objects[1].subjects).toEqual([account(RUN), group(`system:serviceaccounts:${RUN}`)]);
    expect(notes).toEqual(['subjects outside the run removed from: RoleBinding/b']);
  });

  it("select the run's namespace, and admit the clients", () => {
    const rule = (...selectors) => ({ from: selectors.map((namespaceSelector) => ({ namespaceSelector })) });
    expect(
      policy({ ingress: [rule(byName('prod'), { matchLabels: { name: 'prod' } }, byName('other'))] }),
    ).toEqual({
      ingress: [rule(byName(RUN), byName(RUN), byName('other')), clients],
    });
    expect(policy({ podSelector: {}, policyTypes: ['Ingress', 'Egress'] })).toMatchObject({
      podSelector: { matchExpressions: [{ key: 'faultline.part', operator: 'NotIn', values: ['clients'] }] },
      ingress: [clients],
    });
    const ofWeb = { podSelector: { matchLabels: { app: 'web' } }, policyTypes: ['Egress'] };
    expect(policy(ofWeb)).toEqual(ofWeb);
  });

  it('keep no pod of another namespace off a machine', () => {
    const affinity = (...terms) => ({
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms },
    });
    const pod = {
      affinity: affinity({ namespaces: ['prod'] }, { namespaces: ['other'] }, { namespaceSelector: {} }),
    };
    const { objects } = isolated([workload('Pod', 'p', { metadata, pod })]);
    expect(objects[0].spec.affinity).toEqual(affinity({ namespaces: [RUN] }, {}, {}));
  });
});
