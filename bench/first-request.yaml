# The tickets that first-request.ts measures, and the evidence that decides each.
# `home` is the stored home of release 0.4.0, whose TiKV cluster is simulated.
# tests/fixtures/tickets/README.md describes `web-host`, which has real programs.

- ticket: tikv/1
  about: a killed store
  home: home
  evidence: &killed ["exited with code 137, no stop was requested", "process ended: SIGKILL"]
- ticket: tikv/2
  about: the same store killed again, recorded without a comparison
  home: home
  evidence: *killed
- ticket: tikv/4
  about: an alert about a healthy TiKV cluster
  home: home
  evidence: [CheckoutSlow, "3 of 3 stores Up", "tikv-2: 0 differences"]
- ticket: alerts.k8s/1
  about: an alert about a workload, without access to its cluster
  home: home
  evidence: [deployment=orders, no Kubernetes cluster is configured]
- ticket: cache/1
  about: Redis with too low a maxmemory
  home: web-host/after/watched
  baselineHome: web-host/0.4.0/watched
  evidence: ["setting maxmemory: 1, was 0", "maxmemory_policy:noeviction"]
- ticket: nginx/1
  about: nginx with a mistyped directive
  home: web-host/after/watched
  baselineHome: web-host/0.4.0/watched
  evidence: ['unknown directive "worker_conections"', "- \tworker_connections 768;"]
- ticket: nginx/900001
  about: a question about uploads, which fail on a folder's owner
  home: web-host/after/asked
  baselineHome: web-host/0.4.0/asked
  evidence: ["13: Permission denied", "/var/lib/nginx/body is a directory, root:root 0700"]
