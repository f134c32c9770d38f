# A database for the operator system; see targets/operator/README.md.
apiVersion: databases.faultline.dev/v1
kind: DatabaseCluster
metadata: { name: db }
spec: { size: 3, version: '1' }
