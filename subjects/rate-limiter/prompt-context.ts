import { PROMPT_CONTEXT as OF_REDIS } from '../redis/prompt-context.js';

export const PROMPT_CONTEXT = `This is a rate limiter. Its nodes decide over HTTP whether to allow a call, using a sliding window per key that is stored in Redis. Each node
caches rejections for as long as they apply, so callers far above their limit put no load on Redis.

- Slow decisions can look like a shortage of nodes. If the caches are not storing rejections, every call goes to Redis, and more nodes only add load. Check how many
  decisions needed a call to Redis (GET /status on the \`limiter\` API) before adding nodes.
- The clients know the agreed limits, so their reports of calls allowed above a limit or rejected below it are reliable. Check what changed: \`limiterctl limits\` lists
  the limits changed since the deploy, and \`limiterctl revision\` shows the revision on each node.
- Windows use each node's clock, so a node with a skewed clock counts different calls than the others.

${OF_REDIS}`;
