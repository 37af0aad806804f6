import { defineRedisRole } from '../../redis/modes/processes.js';
import { contributeProcesses } from '../../shared/processes/contribution.js';
import { LABCTL } from '../../shared/processes/labctl.js';
import type { ProcessRole } from '../../shared/processes/role.js';
import { checkStatus } from '../../shared/processes/status.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { COUNTER_STORE } from '../diagnosis.js';
import { findNode, getNodeStatus } from '../state/lookup.js';
import type { LimiterState } from '../state.js';

const limiterNodes: ProcessRole<LimiterState> = {
  find(state, name) {
    const node = findNode(state, name);
    return node && { process: node.witness, contact: getNodeStatus(node) ? 'serves' : 'silent' };
  },
  checkServing(state, name) {
    const node = findNode(state, name);
    if (!node) return unknown(`${name} is not a rate limiter node`);
    const answer = getNodeStatus(node) ? yes('the node is responding') : no(`${name} is not responding`);
    return allOf(checkStatus(name, node.witness), node.status.known ? answer : unknown(node.status.reason));
  },
  getManager: () => LABCTL,
  explains: ['limiter-silent'],
  start: {
    action: 'start-node',
    noun: 'the node',
    effect: 'serves calls again, with an empty cache',
    risk: () => 'none for other nodes: the counters are stored in Redis',
  },
  resume: {
    action: 'resume-node',
    risk: () => 'none for other nodes; calls already waiting on this node still get a late response',
  },
};

export const LIMITER_PROCESSES = contributeProcesses(limiterNodes, defineRedisRole(COUNTER_STORE.select));
