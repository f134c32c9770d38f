# A suite on four pods: an Indexed Job with one shard per pod, and a Job that merges the results. See
# docs/guides/ci.md. Both write to one volume, so it must be ReadWriteMany.
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-shards
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimit: 8
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: faultline
          command: [bash, -c]
          # An evicted pod is replaced, and the new one resumes its shard. Exit codes up to 2 are verdicts,
          # which a retry would not change.
          args:
            - |
              faultline suite "$SUITE" --night "$NIGHT" --shard "$((JOB_COMPLETION_INDEX + 1))/4" \
                --out "$OUT/shard-$JOB_COMPLETION_INDEX" --resume || [ $? -le 2 ]
          env:
            - { name: SUITE, value: /suite/nightly.yaml }
            - { name: NIGHT, value: first }
            - { name: OUT, value: /night }
          resources:
            requests: { cpu: '2', memory: 2Gi }
          volumeMounts:
            - { name: night, mountPath: /night }
            - { name: suite, mountPath: /suite }
      volumes:
        - name: night
          persistentVolumeClaim: { claimName: faultline-night }
        - name: suite
          configMap: { name: faultline-suite }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-night
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: night
          image: faultline
          command: [bash, -c]
          args:
            - |
              until [ "$(ls "$OUT"/shard-*/outcome.json 2>/dev/null | wc -l)" = 4 ]; do sleep 5; done
              faultline merge "$OUT"/shard-* --out "$OUT/all"
          env:
            - { name: OUT, value: /night }
          volumeMounts:
            - { name: night, mountPath: /night }
      volumes:
        - name: night
          persistentVolumeClaim: { claimName: faultline-night }
