import { PROMPT_CONTEXT as OF_REDIS } from '../redis/prompt-context.js';

/** Background that a model needs in order to reason about this service's state. */
export const PROMPT_CONTEXT = `A rate limiter: nodes decide over HTTP whether a call may pass, by a sliding window for each key that stands in Redis. A node
keeps refusals in a cache for as long as they hold, so that callers far above their limit cost Redis nothing.

- Slow decisions look like a lack of nodes. Where the caches keep nothing, each call goes to Redis: more nodes only ask it more. See how many
  of the decisions were calls to Redis (GET /status of API \`limiter\`) before anything is added.
- The clients know what was agreed: let through above a limit, or refused below it, is certain. Ask what changed: \`limiterctl limits\` tells
  limits that somebody changed since the deploy, \`limiterctl revision\` what each node runs.
- Windows go by the clocks of the nodes: one that is off counts other calls than the others do.

${OF_REDIS}`;
