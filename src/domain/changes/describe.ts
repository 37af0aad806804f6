import type { StepDraft } from '../approval/proposal.js';
import type { Target } from '../ids.js';
import type { Change, NetworkTable, ProcessSignal } from './change.js';
import type { ChangedUnit } from './prepared.js';

export const NETWORK_ENTRY_NAMES: Readonly<Record<NetworkTable, string>> = {
  route: 'route',
  'routing-rule': 'routing rule',
  address: 'address',
  neighbour: 'neighbour entry',
  qdisc: 'queueing discipline',
  iptables: 'iptables rule',
  nftables: 'nftables rule',
  ipset: 'ipset member',
  'nft-set': 'nftables set member',
};

const SIGNAL_VERBS: Readonly<Record<ProcessSignal, string>> = {
  TERM: 'end',
  KILL: 'kill',
  CONT: 'resume',
  HUP: 'signal',
};

/** A structured value is too long for a line, and is shown only in the step's diff and request. */
const isStructured = (value: string): boolean => value.startsWith('{"');

const nameFields = (fields: readonly string[]): string =>
  fields.length === 0 ? '' : `${fields.length === 1 ? fields[0] : `${fields.length} fields`} of `;

export const nameUnit = ({ name, manager }: Pick<ChangedUnit, 'name' | 'manager'>): string =>
  manager === 'docker' || manager === 'podman' ? `the container ${name}` : name;

/**
 * Returns one line that starts with a lower-case verb, such as `edit /etc/hosts`.
 *
 * @param unit - Named in place of the node once it is known, because a node often has the name of its whole host.
 */
export function describeChange(change: Change, target = 'the node', unit?: ChangedUnit): string {
  switch (change.kind) {
    case 'edit-file':
      return `edit ${change.path}`;
    case 'restore-file':
      return `restore ${change.path} to its earlier version`;
    case 'create-file':
      return `create the file ${change.path} (${change.owner}, ${change.mode})`;
    case 'create-directory':
      return `create the directory ${change.path} (${change.owner}, ${change.mode})`;
    case 'move':
      return change.to === undefined ? `set ${change.path} aside` : `move ${change.path} to ${change.to}`;
    case 'set-symlink':
      return `point the link ${change.path} at ${change.to}`;
    case 'set-owner':
      return `set the owner of ${change.path}${change.recursive ? ' and everything in it' : ''} to ${change.owner}`;
    case 'set-mode':
      return `set the mode of ${change.path} to ${change.mode}`;
    case 'grant-owner-access':
      return `let the owner read and write ${change.path} and everything in it`;
    case 'set-attribute':
      return `${change.on ? 'set' : 'clear'} the ${change.attribute === 'i' ? 'immutable' : 'append-only'} attribute of ${change.path}`;
    case 'control-unit': {
      const { recreate } = change;
      const first = recreate?.file ? `${recreate.edits.length > 0 ? 'edit' : 'restore'} ${recreate.file} and ` : '';
      return `${first}${recreate ? 'recreate' : change.operation} ${unit ? nameUnit(unit) : (change.unit ?? target)}`;
    }
    case 'reload-unit-files':
      return 'have systemd read its unit files again';
    case 'set-container':
      return change.property.startsWith('Network.')
        ? `connect ${target} to the network ${change.property.slice('Network.'.length)}`
        : `set ${change.property} of ${target} to ${change.value === '0' ? 'unlimited' : change.value}`;
    case 'set-process-limit':
      return `set the ${change.resource} limit of ${target} to ${change.value}`;
    case 'signal-process':
      return `${SIGNAL_VERBS[change.signal]} ${change.program} (PID ${change.pid}) with SIG${change.signal}`;
    case 'set-memory-limit':
      return `set the memory limit of ${target} to ${Math.round(change.bytes / 2 ** 20)} MiB`;
    case 'network':
      return `${change.operation} the ${NETWORK_ENTRY_NAMES[change.table]} ${change.entry}`;
    case 'set-interface':
      return `set the ${change.setting === 'mtu' ? 'MTU' : 'state'} of ${change.device} to ${change.value}`;
    case 'set-sysctl':
      return `set the kernel parameter ${change.name} to ${change.value}`;
    case 'mount':
      return `${change.operation} ${change.path}${change.options === undefined ? '' : ` with ${change.options}`}`;
    case 'set-service-setting':
      return `set ${change.name}${isStructured(change.value) ? '' : ` to ${change.value}`} on ${target}`;
    case 'admin-call':
      return `make the call ${change.name} to ${target}`;
    case 'run-statement':
      return `run in the console of ${target}${change.database ? `, in the database ${change.database}` : ''}: ${change.statement}`;
    case 'run-operation':
      return `run the operation ${change.name} on ${target}`;
    case 'restore-object':
      return `restore ${nameFields(change.fields ?? [])}${change.object} to the healthy version`;
    case 'patch-object':
      return `change ${nameFields(change.edits.map(({ field }) => field))}${change.object}`;
    case 'scale':
      return `scale ${change.object} to ${change.replicas}`;
    case 'restart-rollout':
      return `restart the pods of ${change.object}`;
    case 'roll-back':
      return `roll back ${change.object} to ${change.revision ? `revision ${change.revision}` : 'its last good revision'}`;
    case 'replace-claim':
      return `replace ${change.object}, which was never bound`;
  }
}

export type ChangeStep = Extract<StepDraft, { kind: 'change' }>;

export const toStep = (change: Change, target: Target): ChangeStep => ({
  kind: 'change',
  describe: describeChange(change, target),
  change,
  target,
});
