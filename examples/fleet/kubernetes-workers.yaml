# Fleet workers. Scale them with: kubectl scale deployment/orrery-workers --replicas 40
# The image contains your project and its packages. Run orrery search --fleet from the same commit.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orrery-workers
  labels:
    app: orrery-worker
spec:
  replicas: 8
  selector:
    matchLabels:
      app: orrery-worker
  template:
    metadata:
      labels:
        app: orrery-worker
    spec:
      automountServiceAccountToken: false
      containers:
        - name: worker
          image: registry.example/designs:COMMIT
          # Use node rather than npx, so that the worker receives SIGTERM and returns its unfinished tasks.
          command: [node, node_modules/orrery/dist/cli/orrery.js, worker, designs/shop.ts, --jobs, '2']
          env:
            - name: ORRERY_FLEET_URL
              value: rediss://orrery-redis:6380
            - name: ORRERY_FLEET_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: orrery-redis
                  key: password
          resources:
            requests:
              cpu: '2'
              memory: 1Gi
            limits:
              memory: 2Gi
