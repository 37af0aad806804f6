import type { Symptoms } from '../protocol.js';

const NODE_DOWN_SYMPTOMS = { there: ['node-answers', 'answers'] };

export const SYMPTOMS: Symptoms = {
  'process-dead': NODE_DOWN_SYMPTOMS,
  'process-frozen': NODE_DOWN_SYMPTOMS,
  'setting-changed': { there: ['takes-writes'], anywhere: ['calls-decided'] },
  'limits-changed': { anywhere: ['calls-admitted'] },
  'bad-deploy': { anywhere: ['limits-kept'] },
  'clock-off': { anywhere: ['limits-kept', 'calls-admitted'] },
  // Limiter nodes time out when Redis is slow.
  'cache-broken': { anywhere: ['calls-decided', 'decides-quickly'] },
  'slow-commands': { anywhere: ['calls-decided', 'decides-quickly', 'answers-quick'] },
  'keys-immortal': { anywhere: ['keys-expire'] },
};
