# Process 1 of the confined cluster: it sets up the namespaces that keeper.mjs made, and runs the components.
# The working directory holds the programs, and the files of configuration.ts.
set -eu
source ./variables.sh
export HOME=$PWD PATH=$PWD/bin:/usr/sbin:/usr/bin:/sbin:/bin

mount -t sysfs none /sys
mount -t cgroup2 none /sys/fs/cgroup
# A cgroup that has processes cannot pass controllers on to those of the containers.
mkdir /sys/fs/cgroup/node
echo $$ >/sys/fs/cgroup/node/cgroup.procs
mount -t tmpfs none /run
for each in lib log; do mkdir -p "var/$each" && mount --bind "var/$each" "/var/$each"; done
mount --make-rshared /

# The node has no default route, and no interface but loopback and those of its pods.
hostname "$NODE_NAME"
ip link set lo up
ip address add "$NODE_IP/32" dev lo
ip address add "$DNS_IP/32" dev lo
ip route add "$SERVICE_RANGE" dev lo src "$NODE_IP"

# keep NAME COMMAND...: restarts the command whenever it ends, as a node's service manager would.
keep() {
  while true; do "${@:2}" || sleep 1; done >>"logs/$1.log" 2>&1 </dev/null &
}

keep containerd containerd --config containerd.toml
keep etcd etcd --data-dir /run/etcd
keep forward node --input-type=module --eval "import { rmSync } from 'node:fs';
  import { forward } from './forward.mjs';
  rmSync('api.sock', { force: true });
  await forward({ path: 'api.sock' }, { host: '$NODE_IP', port: 6443 });"
keep apiserver kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address="$NODE_IP" \
  --tls-cert-file=server.crt --tls-private-key-file=server.key --token-auth-file=tokens.csv \
  --authorization-mode=RBAC --admission-control-config-file=admission.json --allow-privileged \
  --disable-admission-plugins=TaintNodesByCondition \
  --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key \
  --service-account-issuer=https://kubernetes.default.svc --service-cluster-ip-range="$SERVICE_RANGE" \
  --kubelet-preferred-address-types=InternalIP --audit-policy-file=audit-policy.json \
  --audit-log-path=logs/audit.jsonl --audit-log-maxsize=1000

client=--kubeconfig=node.kubeconfig
until kubectl $client get --raw /readyz >/dev/null 2>&1; do sleep 1; done

# The default rate limit makes the deletion of a namespace slow.
keep controllers kube-controller-manager $client --leader-elect=false --secure-port=0 \
  --root-ca-file=server.crt --controllers="$CONTROLLERS" --kube-api-qps=500 --kube-api-burst=1000
keep scheduler kube-scheduler $client --leader-elect=false --secure-port=0
# The limits of connection tracking belong to the host; zero leaves them alone.
keep proxy kube-proxy $client --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 \
  --conntrack-tcp-timeout-close-wait=0
keep kubelet kubelet $client --config=kubelet.json --node-ip="$NODE_IP" --housekeeping-interval=1m
keep dns coredns -conf Corefile
keep provisioner node provisioner.mjs
kubectl $client apply --filename storage-class.json

# Standard input ends with the keeper, and all other processes end with this one.
read -r _ || true
