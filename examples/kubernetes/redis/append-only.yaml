# Redis appends every write to a file on its volume before it responds.
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis-config
data:
  redis.conf: |
    dir /data
    protected-mode no
    save ""
    appendonly yes
    appendfsync always
