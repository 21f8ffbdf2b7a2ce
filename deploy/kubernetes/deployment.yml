# Replicas of your service, which calls AddKubernetesEngine("shop"). Replace the name "shop" and the image. They
# need a secret with the name "shop", which the README shows how to create.

apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop
---
# The nodes keep one lease for the leader, and one for each node. They need no other right.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop-election
rules:
  - apiGroups: [ coordination.k8s.io ]
    resources: [ leases ]
    verbs: [ list, create, update, delete ]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shop-election
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-election }
subjects:
  - { kind: ServiceAccount, name: shop }
---
# Clients use this service. The nodes reach each other at the addresses of their pods.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: { app: shop }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# When machines are drained, the nodes stop one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: shop }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop }
    spec:
      serviceAccountName: shop
      # Five seconds for the load balancers, up to 30 for the node, and a reserve.
      terminationGracePeriodSeconds: 45
      # The user "app" of the .NET images.
      securityContext: { runAsNonRoot: true, runAsUser: 1654, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: shop }
      volumes:
        - { name: home, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
      containers:
        - name: shop
          image: registry.example.com/shop
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ ALL ] }
          ports:
            - { name: http, containerPort: 8080 }
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: ASPNETCORE_HTTP_PORTS
              value: "8080"
            - name: Cluster__NodeId
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # With IPv6, write http://[$(POD_IP)]:8080.
            - name: Cluster__LocalNodeEndpoint
              value: http://$(POD_IP):8080
            - name: Cluster__Secret
              valueFrom: { secretKeyRef: { name: shop, key: secret } }
            - name: Cluster__SecondarySecret
              valueFrom: { secretKeyRef: { name: shop, key: secondary, optional: true } }
          volumeMounts:
            - { name: home, mountPath: /home/app }
            - { name: tmp, mountPath: /tmp }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 512Mi }
          # The start may take ten minutes. Without this probe, the liveness probe would end it after 30 seconds.
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 5
          livenessProbe:
            httpGet: { path: /health/live, port: http }
          lifecycle:
            # Load balancers stop sending requests first. Then the node gets SIGTERM and hands leadership over.
            preStop: { sleep: { seconds: 5 } }
