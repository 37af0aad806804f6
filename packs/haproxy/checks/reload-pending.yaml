id: reload-pending
title: "{{node}} has not loaded the configuration that is on disk"
risk: deadline
for: 1h
when: proxies.now - proxies.edited < proxies.uptime_sec - 5
advice: A reload failed or was forgotten, and the next restart applies the change unattended. Review it, and reload HAProxy or revert it.
repair:
  title: reload HAProxy
  risk: the change on disk takes effect, and server states that were set at run time are lost
  steps: [{ operation: reload }]
