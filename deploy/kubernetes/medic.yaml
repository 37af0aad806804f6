# Generated from deploy/helm/medic with deploy/kubernetes/values.yaml. See deploy/README.md.
# Runs Medic in read-only mode next to a TiKV cluster. Set the image and the PD address, and replace the namespace
# `tidb-cluster` if yours differs. Then run:
#   kubectl apply --filename medic.yaml
#   kubectl exec medic-0 -- medic tickets
#   kubectl port-forward medic-0 8233            # the Temporal UI, if TEMPORAL_ADDRESS is not set
apiVersion: v1
kind: ServiceAccount
metadata:
  name: medic
  labels: { app.kubernetes.io/name: medic }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: medic
  labels: { app.kubernetes.io/name: medic }
data:
  medic.yaml: |
    version: 1
    knowledge: { folder: /var/lib/medic/knowledge }
    subjects:
      - name: basic
        type: tikv
        environment: production
        autonomy: observe
        pd:
          endpoints: [http://basic-pd.tidb-cluster:2379]
        tools:
          # For TiDB Operator 2, use `operator: [clusters, pdgroups, tikvgroups]`.
          kubernetes: { namespace: tidb-cluster, operator: [tidbclusters] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: medic
  namespace: "tidb-cluster"
  labels: { app.kubernetes.io/name: medic }
rules:
  # Read-only access. This role does not allow reading Secrets.
  - apiGroups: [""]
    resources: [pods, events, services, endpoints, configmaps, persistentvolumeclaims, resourcequotas, limitranges]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [apps]
    resources: [statefulsets, deployments, daemonsets, replicasets, controllerrevisions]
    verbs: [get, list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies, ingresses]
    verbs: [get, list]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list]
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [get, list]
  - apiGroups: [pingcap.com]
    resources: [tidbclusters]
    verbs: [get, list]
  - apiGroups: [core.pingcap.com]
    resources: [clusters, pdgroups, tikvgroups]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: medic
  namespace: "tidb-cluster"
  labels: { app.kubernetes.io/name: medic }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: medic }
subjects:
  # `namespace` is the namespace that Medic runs in.
  - { kind: ServiceAccount, name: medic, namespace: "default" }
---
apiVersion: v1
kind: Service
metadata:
  name: medic
  labels: { app.kubernetes.io/name: medic }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: medic }
  ports:
    - { name: metrics, port: 9464, targetPort: metrics }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: medic
  labels: { app.kubernetes.io/name: medic }
spec:
  serviceName: medic
  # `medic up` keeps its state on one volume, so never run more than one replica.
  replicas: 1
  # With OrderedReady, a pod that never became ready is not replaced. Kubernetes does not allow this field to change.
  podManagementPolicy: OrderedReady
  selector:
    matchLabels: { app.kubernetes.io/name: medic }
  template:
    metadata:
      labels: { app.kubernetes.io/name: medic }
      annotations:
        # A new value restarts Medic, which reads its subjects only at startup.
        checksum/config: "e695914e9cf64153"
    spec:
      serviceAccountName: medic
      # Lets the pause container reap orphaned processes.
      shareProcessNamespace: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsUser: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        fsGroup: 1000
        # Otherwise every start makes Medic's private files readable by the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: medic
          image: "medic:0.6.0"
          imagePullPolicy: IfNotPresent
          args: [up, --metrics-port, "9464"]
          env:
            - { name: MEDIC_HOME, value: /var/lib/medic/home }
            - { name: MEDIC_CONFIG, value: /etc/medic/medic.yaml }
            # Listen on all interfaces, so that the probes and Prometheus can connect.
            - { name: MEDIC_METRICS_HOST, value: 0.0.0.0 }
          # Supplies ANTHROPIC_API_KEY, Temporal's settings and any variables that medic.yaml refers to.
          envFrom:
            - secretRef: { name: medic, optional: true }
          ports:
            - { name: metrics, containerPort: 9464 }
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 90
          # Medic restarts a failed worker itself. Restart the pod only if the worker stays down for a minute.
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 250m
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/medic }
            - { name: config, mountPath: /etc/medic, readOnly: true }
            # Post-mortems are written beside medic.yaml, unless it names another folder.
            - { name: data, mountPath: /etc/medic/knowledge, subPath: knowledge }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: config, configMap: { name: medic } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
