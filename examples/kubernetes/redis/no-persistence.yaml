# The pod has a volume, but Redis writes nothing to it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis-config
data:
  redis.conf: |
    dir /data
    protected-mode no
    save ""
    appendonly no
