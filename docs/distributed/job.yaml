# Runs `hadr compare` as a Kubernetes Indexed Job, with one shard per index. To start it:
#
#   export IMAGE=registry.example.com/hadr:1 PARTS=64 PARALLEL=16 CLAIM=results
#   export CAMPAIGN='builtin/architectures/stock-qjm.toml builtin/disasters/process-kill.toml --runs 100000'
#   envsubst '$IMAGE $PARTS $PARALLEL $CLAIM $CAMPAIGN' <docs/distributed/job.yaml | kubectl apply -f -
#
# When it completes, mount the volume and run: hadr merge /results/shard-*.jsonl
apiVersion: batch/v1
kind: Job
metadata:
  name: hadr-compare
spec:
  completionMode: Indexed
  completions: ${PARTS}
  parallelism: ${PARALLEL}
  backoffLimitPerIndex: 3
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: hadr
          image: ${IMAGE}
          command: ["sh", "-c"]
          args:
            - >-
              hadr compare ${CAMPAIGN} --jobs 1 --quiet --out /results
              --shard $((JOB_COMPLETION_INDEX + 1))/${PARTS}
          resources:
            requests: { cpu: "1", memory: 512Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: ${CLAIM}
