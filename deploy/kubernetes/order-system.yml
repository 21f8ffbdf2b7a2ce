# Three nodes of the order system. They need a secret with the name "order-system", which the README shows how to create.

# Clients use this service. It sends requests only to nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: order-system
spec:
  selector: { app: order-system }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# The nodes use this service to find each other, also before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: order-system-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: order-system }
  ports:
    # A service mesh would reject the HTTP upgrade with which the nodes connect, so it must treat this port as TCP.
    - { name: http, port: 5000, appProtocol: tcp }
---
# When machines are drained, the nodes stop one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: order-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: order-system }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: order-system
spec:
  serviceName: order-system-nodes
  replicas: 3
  # A node is ready when the cluster has a leader, so the first node must not wait alone.
  podManagementPolicy: Parallel
  # DNS can keep the old address of a pod for 30 seconds. Two new pods could not find each other during that time.
  minReadySeconds: 30
  selector:
    matchLabels: { app: order-system }
  template:
    metadata:
      labels: { app: order-system }
    spec:
      # Five seconds for the load balancers, up to 30 for the node, and a reserve.
      terminationGracePeriodSeconds: 45
      # The user "app" of the .NET images.
      securityContext: { runAsNonRoot: true, runAsUser: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: order-system }
      volumes:
        - { name: tmp, emptyDir: {} }
      containers:
        - name: order-system
          image: registry.example.com/order-system
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ ALL ] }
          ports:
            - { name: http, containerPort: 5000 }
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: NODES
              value: order-system-nodes.$(POD_NAMESPACE).svc.cluster.local
            - name: ASPNETCORE_HTTP_PORTS
              value: "5000"
            - name: Cluster__NodeId
              value: $(POD_NAME)
            - name: Cluster__LocalNodeEndpoint
              value: http://$(POD_NAME).$(NODES):5000
            - name: Cluster__Members__0
              value: http://order-system-0.$(NODES):5000
            - name: Cluster__Members__1
              value: http://order-system-1.$(NODES):5000
            - name: Cluster__Members__2
              value: http://order-system-2.$(NODES):5000
            # The members follow the number of replicas.
            - name: Cluster__Membership__DnsService
              value: _http._tcp.$(NODES)
            - name: Cluster__Secret
              valueFrom: { secretKeyRef: { name: order-system, key: secret } }
            - name: Cluster__SecondarySecret
              valueFrom: { secretKeyRef: { name: order-system, key: secondary, optional: true } }
            - name: Cluster__PersistentStatePath
              value: /home/app/data
          volumeMounts:
            - { name: data, mountPath: /home/app }
            - { name: tmp, mountPath: /tmp }
          resources:
            # 1 GiB, and twice the memory of Catga__Store__MaxStoreBytes, which is 512 MiB.
            requests: { cpu: 250m, memory: 2Gi }
            limits: { memory: 2Gi }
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
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ ReadWriteOnce ]
        resources:
          requests: { storage: 5Gi }
