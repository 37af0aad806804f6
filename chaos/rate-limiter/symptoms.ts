import type { Symptoms } from '../protocol.js';

const DOWN = { there: ['node-answers', 'answers'] };

export const SYMPTOMS: Symptoms = {
  'process-dead': DOWN,
  'process-frozen': DOWN,
  'setting-changed': { there: ['takes-writes'], anywhere: ['calls-decided'] },
  'limits-changed': { anywhere: ['calls-admitted'] },
  'bad-deploy': { anywhere: ['limits-kept'] },
  'clock-off': { anywhere: ['limits-kept', 'calls-admitted'] },
  'cache-broken': { anywhere: ['decides-quickly'] },
  'slow-commands': { anywhere: ['decides-quickly', 'answers-quick'] },
  'keys-immortal': { anywhere: ['keys-expire'] },
};
