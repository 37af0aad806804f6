import type { Target } from '../../../src/domain/ids.js';
import { negateVerdict } from '../../../src/domain/monitor/reading.js';
import { type Action, getTargetItem, getTargetNode } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { checkHostFaults, type HostFault, type HostFaultKind } from '../state/host-faults.js';
import type { TikvState } from '../state.js';
import { buildRootCall } from './on-host.js';

/**
 * Builds the string that tells a repair which firewall rule or traffic shaper to delete, such as
 * `tikv-1 INPUT -s 10.0.1.4/32 -j DROP`.
 */
export const buildHostFaultTarget = ({ node, name }: HostFault): Target => `${node} ${name}`;

/**
 * Deletes exactly one firewall rule on a host. Whatever added the rule may add it again, so policy limits how often it
 * is deleted.
 */
export const deleteFilterRule = buildRemovalAction('delete-filter-rule', 'packet-filter', 'firewall rule');

/** Deletes one qdisc that slows a host's outgoing traffic. Linux falls back to its default qdisc. */
export const deleteQueue = buildRemovalAction('delete-queue', 'slow-queue', 'traffic shaper');

function buildRemovalAction(name: string, kind: HostFaultKind, what: string): Action<TikvState> {
  const find = (state: TikvState, target: Target): HostFault | undefined =>
    checkHostFaults(state, getTargetNode(target), kind).obstacles.find((one) => buildHostFaultTarget(one) === target);
  const isHarmful = (state: TikvState, target: Target): CheckVerdict => {
    const found = find(state, target);
    if (found) return yes(`the ${what} disrupts traffic between members: ${found.evidence}`);
    const { obstacles, doubt } = checkHostFaults(state, getTargetNode(target), kind);
    if (obstacles.length === 0 && doubt !== null) return unknown(doubt);
    const shown = obstacles.map((one) => `; \`${one.name}\` does disrupt that traffic`).join('');
    return no(`there is no evidence that the targeted ${what} disrupts traffic between cluster members${shown}`);
  };
  return {
    name,
    describe: (target) => `delete the ${what} \`${getTargetItem(target)}\` on the host of ${getTargetNode(target)}`,
    cures: [kind],
    precondition(state, target) {
      if (find(state, target)?.removal === null) return no(`the ${what} cannot be deleted safely`);
      const harmfulness = isHarmful(state, target);
      // Refuse if Medic could not measure whether the firewall rule or traffic shaper disrupts traffic. The delete
      // command comes from the result of that measurement, so there would be no command for a person to approve.
      return harmfulness.verdict === 'unknown'
        ? no(`there is no evidence that the ${what} disrupts traffic: ${harmfulness.reason}`)
        : harmfulness;
    },
    requiresApproval: (state, target) =>
      find(state, target)?.opensPort ? 'deleting the rule also opens the port to addresses outside the cluster' : null,
    call: (target, state) => buildRootCall(state, target, find(state, target)?.removal?.remove),
    inverse(state, target) {
      const removal = find(state, target)?.removal;
      if (!removal) return { kind: 'none', why: `there is no such ${what}` };
      return {
        kind: 'restore',
        describe: 'restore the deleted firewall rule or traffic shaper in its original position',
        call: buildRootCall(state, target, removal.restore),
      };
    },
    isDone: (state, target) => negateVerdict(isHarmful(state, target)),
    timeoutMs: 15_000,
  };
}
