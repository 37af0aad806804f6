/** All the workflows in the bundle that a Temporal worker loads. */
export { budget } from './budget.js';
export { campaign } from './campaign.js';
export { desk } from './dispatcher.js';
export { fleetGate } from './fleet-gate.js';
export { patrol } from './monitor.js';
export { notice } from './notice.js';
export { question } from './question.js';
export { relay } from './relay.js';
export { ticket } from './ticket-entry.js';
export { workerHeartbeat } from './worker-heartbeat.js';
