# One search in 16 shards, without a broker. Then: orrery merge shards/*/*.search.json
apiVersion: batch/v1
kind: Job
metadata:
  name: orrery-shards
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 4
  podFailurePolicy:
    rules:
      # An evicted pod does not count as a failed attempt.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: 'True'
      # Do not retry after a usage or scenario error.
      - action: FailJob
        onExitCodes:
          containerName: shard
          operator: In
          values: [2]
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: shard
          image: registry.example/designs:COMMIT
          env:
            - name: OUT
              value: /shards
          command:
            - sh
            - -c
            # Exit codes 1 and 3 report findings and must not fail the pod.
            - |
              npx orrery search designs/shop.ts --seed nightly --schedules 100000 --jobs 4 \
                --shard "$((JOB_COMPLETION_INDEX + 1))/16" --out "$OUT/$JOB_COMPLETION_INDEX" || code=$?
              case "${code:-0}" in 0 | 1 | 3) ;; *) exit "$code" ;; esac
          resources:
            requests:
              cpu: '4'
              memory: 2Gi
          volumeMounts:
            - name: shards
              mountPath: /shards
      volumes:
        - name: shards
          persistentVolumeClaim:
            claimName: orrery-shards
