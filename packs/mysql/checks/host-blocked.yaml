id: host-blocked
title: "{{node}} blocks a client after too many broken connections: {{client}}"
severity: high
when: upkeep.performance_schema_blocked != ''
evidence: { client: upkeep.performance_schema_blocked }
advice: Look for a health check on {{client}} that connects without logging in. Otherwise the block returns.
repair:
  title: unblock the clients
  risk: every blocked address can try to log in again
  steps: [{ operation: unblock-hosts }]
