/** The configuration files of the confined cluster's components, which node.sh starts. */
import path from 'node:path';

export const NODE_NAME = 'node1';
export const NODE_IP = '10.200.0.1';
export const POD_RANGE = '10.201.0.0/16';
export const SERVICE_RANGE = '10.96.0.0/16';
/** The first address of the range, which the Service `kubernetes` gets. */
export const API_SERVICE_IP = '10.96.0.1';
export const DNS_IP = '10.96.0.10';
export const CONTEXT = 'confined';
export const PAUSE_IMAGE = 'local.invalid/pause:1';

export type PodSecurityLevel = 'privileged' | 'baseline' | 'restricted';

/** Those that workloads, Services, volumes and namespaces need. None watches the health of the only node. */
const CONTROLLERS = [
  'clusterrole-aggregation',
  'cronjob',
  'daemonset',
  'deployment',
  'disruption',
  'endpoints',
  'endpointslice',
  'endpointslice-mirroring',
  'ephemeral-volume',
  'garbage-collector',
  'job',
  'namespace',
  'persistentvolume-binder',
  'persistentvolume-protection',
  'persistentvolumeclaim-protection',
  'replicaset',
  'replicationcontroller',
  'resourcequota',
  'root-ca-certificate-publisher',
  'serviceaccount',
  'statefulset',
  'ttl-after-finished',
].map((name) => `${name}-controller`);

/** As in kind, the node routes between pods, so a packet keeps its sender's address. */
const NETWORK = {
  cniVersion: '0.4.0',
  name: 'pods',
  plugins: [{ type: 'ptp', ipam: { type: 'host-local', subnet: POD_RANGE, routes: [{ dst: '0.0.0.0/0' }] } }],
};

/** Names outside the cluster do not exist. */
const COREFILE = `cluster.local in-addr.arpa {
  bind ${DNS_IP}
  errors
  kubernetes {
    kubeconfig node.kubeconfig ${CONTEXT}
    pods insecure
  }
}
. {
  bind ${DNS_IP}
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`;

const STORAGE_CLASS = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: 'local.invalid/directories',
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
};

const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata', userGroups: ['system:serviceaccounts'] }],
};

/** Resource limits are accepted and not enforced. Keyrings are off, because a user may have only 200. */
function containerd(directory: string, plugins: string): string {
  return `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
  address = "${path.join(directory, 'containerd.sock')}"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${PAUSE_IMAGE}"
  disable_cgroup = true
  disable_apparmor = true
  restrict_oom_score_adj = true
  cni = { bin_dir = "${plugins}", conf_dir = "${path.join(directory, 'cni')}" }
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
  options = { NoNewKeyring = true }
`;
}

function kubelet(directory: string): object {
  return {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    address: NODE_IP,
    containerRuntimeEndpoint: `unix://${path.join(directory, 'containerd.sock')}`,
    volumePluginDir: '/var/lib/kubelet/volume-plugins',
    clusterDNS: [DNS_IP],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    maxPods: 250,
    // Only the cluster's own network namespace can reach the kubelet.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    // The kubelet manages none of the host's resources.
    featureGates: { KubeletInUserNamespace: true },
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    failSwapOn: false,
    localStorageCapacityIsolation: false,
    evictionHard: {},
    // An image that was removed could not be pulled again.
    imageGCHighThresholdPercent: 100,
  };
}

function admission(level: PodSecurityLevel): object {
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: { enforce: level },
  };
  return {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AdmissionConfiguration',
    plugins: [{ name: 'PodSecurity', configuration }],
  };
}

export interface Access {
  readonly server: string;
  /** In PEM format. */
  readonly certificate: string;
  readonly token: string;
}

/** It has no current context, so a program that does not name one fails. */
export function kubeconfigOf({ server, certificate, token }: Access): object {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: CONTEXT, cluster: { server, 'certificate-authority-data': btoa(certificate) } }],
    users: [{ name: CONTEXT, user: { token } }],
    contexts: [{ name: CONTEXT, context: { cluster: CONTEXT, user: CONTEXT } }],
  };
}

interface Setup extends Omit<Access, 'server'> {
  readonly directory: string;
  /** The directory of the CNI plug-ins. */
  readonly plugins: string;
  readonly podSecurity: PodSecurityLevel;
}

/** The files by name. An object stands for its JSON. */
export function configurationFiles(setup: Setup): Record<string, string | object> {
  const variables = { NODE_NAME, NODE_IP, DNS_IP, SERVICE_RANGE, CONTROLLERS };
  const access = { ...setup, server: `https://${NODE_IP}:6443` };
  return {
    'variables.sh': Object.entries(variables)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
    'admission.json': admission(setup.podSecurity),
    'audit-policy.json': AUDIT_POLICY,
    'cni/10-pods.conflist': NETWORK,
    'containerd.toml': containerd(setup.directory, setup.plugins),
    Corefile: COREFILE,
    'kubelet.json': kubelet(setup.directory),
    'node.kubeconfig': { ...kubeconfigOf(access), 'current-context': CONTEXT },
    'storage-class.json': STORAGE_CLASS,
    'tokens.csv': `${setup.token},admin,admin,system:masters\n`,
  };
}
