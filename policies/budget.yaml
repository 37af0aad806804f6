# Spending limits for model calls, in US dollars. To use your own, set `claude.budgetFile` in medic.yaml. See docs/claude.md.
version: 1
# Limit for all agents combined, per calendar month (UTC).
month: 50
# Monthly limit per agent. An unlisted agent is subject only to `month`.
agents:
  on-call-triage: 40
# Limit per ticket, over its lifetime. The agent's own limit (`usd` in agents/NAME/runbook.md) also applies.
ticket: 2
# Medic notifies a person once when this share of a ceiling is spent, and once when a call is refused.
warnAt: 80%
