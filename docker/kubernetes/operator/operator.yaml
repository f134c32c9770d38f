# The database operator, for the namespace that it is applied to; see targets/operator/README.md.
# Its image is the target `control` of docker/Dockerfile. Members run in the same one, with their version as its tag.
apiVersion: v1
kind: ServiceAccount
metadata: { name: database-operator }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: database-operator }
rules:
  - apiGroups: [databases.faultline.dev]
    resources: [databaseclusters, databasebackups, schemamigrations]
    verbs: [list, watch, create, update, delete]
  - apiGroups: [databases.faultline.dev]
    resources: [databaseclusters/status, databasebackups/status, schemamigrations/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [pods, persistentvolumeclaims, secrets, services]
    verbs: [list, watch, create, update, delete]
  - apiGroups: [""]
    resources: [events, pods/eviction]
    verbs: [create]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch, create, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: database-operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: database-operator }
subjects: [{ kind: ServiceAccount, name: database-operator }]
---
# Each member reports on its own pod whether it is the leader.
apiVersion: v1
kind: ServiceAccount
metadata: { name: database-member }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: database-member }
rules:
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: database-member }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: database-member }
subjects: [{ kind: ServiceAccount, name: database-member }]
---
# For more than one replica this must be ReadWriteMany.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: database-backups }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 20Gi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: database-operator }
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: { app: database-operator } }
  template:
    metadata: { labels: { app: database-operator } }
    spec:
      serviceAccountName: database-operator
      securityContext: { runAsUser: 1000, fsGroup: 1000 }
      containers:
        - name: operator
          image: faultline:1
          command: [node, /opt/faultline/dist/targets/operator/kubernetes/operator-process.js]
          args: [--backups, /backups, --image, faultline]
          volumeMounts: [{ name: backups, mountPath: /backups }]
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: database-backups }
