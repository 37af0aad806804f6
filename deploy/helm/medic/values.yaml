# See deploy/README.md.

# The content of medic.yaml, which is required. Give it as YAML here, or pass `--set-file config=medic.yaml`.
config:

# Extra files to put beside medic.yaml, such as a policy, keyed by file name. They are stored in a ConfigMap.
files: {}

# No image is published. Build deploy/Dockerfile and push it to your registry.
image:
  # Required.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

rbac:
  # observe: read pods, logs, events and workloads. repair: also make the changes that repairs need. none: create no roles.
  role: observe
  # The namespaces of the services that Medic monitors. The default is the release's namespace.
  namespaces: []
  # Extends the roles to TiDB Operator's resources.
  tidbOperator: false
  # With `role: repair`, also change Services, DaemonSets, autoscalers, quotas, limit ranges and network policies.
  objects: false
  # With `role: repair`, also enlarge a volume claim, and replace one that was never bound.
  claims: false
  # Run a pack's queries and operations inside pods.
  exec: false
  # Read the cluster's nodes and storage classes, with a ClusterRole.
  nodes: false
  # Read the revisions and repositories of Argo CD's and Flux's resources, with a ClusterRole. They can hold Helm values.
  reconcilers: false
  # Notice that a Secret has changed. Medic reads only its version, but the role allows reading its values.
  secretVersions: false

serviceAccount:
  annotations: {}

# Without an address, Medic runs Temporal's development server and keeps its database on the volume.
temporal:
  address: ""
  namespace: default

# Names of existing Secrets. Their values never pass through Helm.
secrets:
  # Each key becomes an environment variable, such as ANTHROPIC_API_KEY, TEMPORAL_API_KEY or one that medic.yaml names.
  # The Secret RELEASE-medic (or RELEASE, if that name contains "medic") is also used, if it exists.
  env: []
  # Each key becomes the file /etc/medic-secrets/SECRET/KEY.
  files: []

# Extra environment variables, in the format of a container's `env`.
env: []

# Extra Service ports, for the web page or the alert intake. For example: [{ name: intake, port: 9465 }]
ports: []

# Parallel for a new release, so that an upgrade replaces a broken pod. An existing release keeps its policy. Tools that
# only render the chart, such as Argo CD, cannot see that policy: set OrderedReady if they installed version 0.2.0.
podManagementPolicy: ""

persistence:
  size: 10Gi
  # Defaults to the cluster's default storage class.
  storageClass: ""

resources:
  requests: { cpu: 250m, memory: 768Mi }
  limits: { memory: 2Gi }

podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
