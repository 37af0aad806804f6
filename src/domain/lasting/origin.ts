import type { Patch } from '../approval/patch.js';
import type { Change } from '../changes/change.js';
import type { Instant, Target, TicketId } from '../ids.js';

/** What writes a file, and may therefore undo a repair of it. */
export interface FileOwner {
  /** A `tool` manages configuration. A `job` is a systemd timer or a cron entry. */
  readonly kind: 'tool' | 'job' | 'package';
  /** Such as `Ansible`, `sync.timer` or `nginx-common`. */
  readonly name: string;
  /** The observation that shows it. */
  readonly evidence: string;
  /** Set if it ran at the moment at which the file changed. */
  readonly madeChange?: true;
  /** For a job that would restore the faulty file, the steps that stop it. */
  readonly stop?: readonly Change[];
  /** How to correct the file at its source. Omitted if a repair on the host lasts. */
  readonly fix?: string;
}

/** Where a repaired file comes from, and how to make the repair last. */
export interface FileOrigin {
  readonly node: Target;
  readonly path: string;
  readonly owner: Omit<FileOwner, 'stop' | 'fix'> | null;
  readonly fix: string | null;
  /** Corrects the team's repository. Only a person applies or merges it. */
  readonly patch: Patch | null;
  /** What the team's `publish` command printed for the patch, such as the address of a pull request. */
  readonly link?: string;
}

/** A change that came back after a ticket had reverted it. */
export interface ReturnedChange extends FileOrigin {
  readonly ticket: TicketId;
  /** When Medic noticed it. */
  readonly at: Instant;
}

const nameOwner = ({ kind, name }: Pick<FileOwner, 'kind' | 'name'>): string =>
  kind === 'package' ? `the package ${name}` : name;

export function describeOwner(path: string, owner: FileOrigin['owner']): string {
  if (!owner) return `nothing ${path.startsWith('/') ? 'on the host ' : ''}shows what writes ${path}`;
  const verb = owner.madeChange ? 'wrote' : { tool: 'manages', job: 'writes', package: 'installed' }[owner.kind];
  return `${nameOwner(owner)} ${verb} ${path}: ${owner.evidence}`;
}

export function describeReturn({ ticket, node, path, owner }: ReturnedChange): string {
  const isFile = path.startsWith('/');
  const change = `the change to ${path}${isFile ? ` on ${node}` : ''} that ${ticket} reverted`;
  if (owner?.madeChange) return `${nameOwner(owner)} brought back ${change}`;
  const unowned = isFile ? 'the host does not show what wrote it' : 'its metadata names no owner';
  return `${change} is back, and ${owner ? `the ${isFile ? 'file' : 'object'} belongs to ${nameOwner(owner)}` : unowned}`;
}
