# The least permissions for --on kubernetes; see docs/reference/kubernetes.md#permissions.
# Each run has a new namespace, so these roles need a ClusterRoleBinding.

# Every run, and "faultline heal --context".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: faultline-runner }
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [create, get, list, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, list, watch]
  - apiGroups: [""]
    resources: [pods/exec]
    verbs: [get, create]
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create, get, patch]
---
# In addition, for your own manifests. Remove the kinds that they do not have.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: faultline-manifests }
rules:
  - apiGroups: [""]
    resources: [configmaps, limitranges, persistentvolumeclaims, secrets, serviceaccounts, services]
    verbs: [create]
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets]
    verbs: [create]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [create]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get]
  # To check that no claim would bind an existing volume.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
  # To find out whether an address belongs to another namespace, or to the API server.
  - apiGroups: [""]
    resources: [services]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [kubernetes]
    verbs: [get]
  # For the nemeses pod-delete, pod-evict and rollout.
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete, patch]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [apps]
    resources: [deployments, statefulsets]
    verbs: [patch]
---
# Optional: to fence the pods that your application creates itself, as an operator does.
# A webhook can change any object in the cluster, so bind this role only to its administrators.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: faultline-webhook }
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    verbs: [create, delete]
