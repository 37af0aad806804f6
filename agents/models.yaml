# The models that Medic uses, and their prices. To change them, set `claude.modelsFile` in medic.yaml. See docs/claude.md#change-the-models-or-the-prompt.
version: 1
use: claude-sonnet-5-6
# Used when the first model refuses a request or fails `triesEach` times in a turn. If this model fails too, the rules take over.
fallback: claude-sonnet-5-5
triesEach: 2
# Token limit of one response, including thinking. Each call reserves budget for it. A truncated response continues with twice the limit.
maxTokens: 16000
# low, medium, high, xhigh or max. A higher effort uses more tokens. If omitted, the model's default applies.
effort: medium
# A conversation that grows beyond this size restarts from the hypotheses and the list of evidence. No hypothesis is dropped.
contextTokens: 100000
# Timeout of one call, from the request to the end of the response.
callTimeout: 5m
# How long a stream may send nothing, not even a ping. Bedrock sends no pings, so there it limits only the wait for the headers.
# After either timeout, the next model takes over at once.
idleTimeout: 45s
# Set to false for a gateway that cannot stream.
stream: true
# US dollars per million tokens, by the day (UTC) on which they take effect. `cacheWrite` is for the five-minute cache.
# `long` applies to calls whose input exceeds the given number of tokens.
models:
  claude-sonnet-5-6:
    - { from: 2026-12-21, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.1 }
  claude-opus-5-6:
    - { from: 2026-12-21, input: 4, output: 20, cacheWrite: 5, cacheRead: 0.2 }
  claude-sonnet-5-5:
    - { from: 2026-01-01, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.2 }
    - { from: 2026-10-07, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.1 }
  claude-opus-5-5:
    - { from: 2026-09-22, input: 4, output: 20, cacheWrite: 5, cacheRead: 0.2 }
  claude-fable-5-2:
    - { from: 2026-11-09, input: 8, output: 40, cacheWrite: 10, cacheRead: 0.2 }
  claude-haiku-5-5:
    - from: 2026-10-07
      input: 0.1
      output: 0.5
      cacheWrite: 0.125
      cacheRead: 0.01
      long: { over: 100000, input: 0.5, output: 2.5, cacheWrite: 0.625, cacheRead: 0.05 }
  claude-sonnet-5:
    - { from: 2026-01-01, input: 2, output: 10, cacheWrite: 2.5, cacheRead: 0.2 }
  claude-opus-5:
    - { from: 2026-01-01, input: 5, output: 25, cacheWrite: 6.25, cacheRead: 0.5 }
  claude-haiku-4-5:
    - { from: 2026-01-01, input: 1, output: 5, cacheWrite: 1.25, cacheRead: 0.1 }
