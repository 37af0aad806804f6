id: old-workers
title: Workers from earlier reloads are piling up on {{node}}
for: 15m
params: { processes: 20 }
sources:
  haproxy_processes: { command: "{{pack.countProcesses}}", readOnly: true, every: 5m }
when: haproxy_processes > params.processes
advice: Long-lived connections keep them alive, with their memory and their old configuration. Set `hard-stop-after`.
