import type { z } from 'zod';
import type { Inverse, Step } from '../../domain/approval/proposal.js';
import type { Change } from '../../domain/changes/change.js';
import type { ChangedUnit, ChangeSite, HostChange } from '../../domain/changes/prepared.js';
import type { Difference, FactKind } from '../../domain/drift/comparison.js';
import type { Target } from '../../domain/ids.js';
import type { HostMembers } from '../../policy/changes/classify-change.js';
import type { ContentKind } from '../../policy/changes/file-history.js';
import type { Refusal } from '../../policy/changes/refusal.js';
import type { SelfScope } from '../../policy/classifiers/self.js';
import type { OpenSubject } from '../../subject/type.js';
import type { ScriptPart } from '../scripts/frame.js';

export type ChangeOf<Kind extends Change['kind']> = Extract<Change, { readonly kind: Kind }>;

/** What a service must have for a kind of change to apply to it. `container` is Docker or Podman on a host. */
export type Requirement = 'host' | 'container' | 'settings' | 'admin-calls' | 'operations' | 'console' | 'kubernetes';

/** What every kind of change defines. Its type and its one-line description are in `src/domain/changes/`. */
export interface ChangeKind<C extends Change = Change> {
  readonly schema: z.ZodType<C> & z.core.$ZodTypeDiscriminable;
  readonly needs: Requirement;
  /** Tells the model when to use the change, and what its schema does not show. */
  readonly usage: string;
  /** Checks whether the change does nothing but revert a difference from the node's healthy state. */
  restoresHealthy?(change: C, found: Differences): boolean;
}

/** How a node differs from its healthy state. */
export interface Differences {
  readonly all: readonly Difference[];
  /** The differences at the change's own path. */
  readonly own: readonly Difference[];
  /** The lines that the file at the change's path is known to have had. */
  readonly healthyLines: readonly string[];
  readonly dataDirs: readonly string[];
  has(kind: FactKind, name: string, healthyValue: string | null): boolean;
}

export interface HostChangeInput<C extends HostChange = HostChange> {
  readonly change: C;
  readonly site: ChangeSite;
  readonly before: string | null;
}

export type PlacedChange<C extends HostChange = HostChange> = Pick<HostChangeInput<C>, 'change' | 'site'>;

/**
 * A change that a script makes on a host. Medic runs the script once to read the prior state, and again after the
 * approval. If the change has a `path`, the policy's guards for protected files and data apply as well.
 */
export interface HostKind<C extends HostChange = HostChange> extends ChangeKind<C> {
  /** Set if the change acts on a unit or container, which Medic then looks up: the change's `unit`, or the node's. */
  readonly actsOnUnit?: true;
  /** Set if the change acts on a symbolic link itself, instead of following it. */
  readonly actsOnLink?: true;
  /** Set if the change creates, removes or replaces what is at its path. */
  readonly replacesPath?: true;
  /** Set if the change may stop a process or touch many files, and so needs more time. */
  readonly isSlow?: true;

  /** Refuses a change that is never allowed. It runs before the host is read, and again with the complete site. */
  guard?(change: C, site: ChangeSite, self: SelfScope): Refusal | null;
  /** Lists the members that the change, or its rollback, may take out of service. The default is none. */
  listDisrupted?(input: HostChangeInput<C> & { readonly isRollback: boolean }, members: HostMembers): readonly Target[];
  /** Checks whether a change that is meant to repair one member could also disturb the traffic of a working one. */
  mayDisturbTraffic?(change: C, before: string | null): boolean;
  /** Checks whether the change could make its host unreachable. The host then rolls it back unless Medic can log in. */
  canCutOffHost?(change: C, site: ChangeSite): boolean;
  /** Checks whether the change deletes something that can only ever block traffic. */
  removesBlock?(change: C): boolean;

  script(change: C, site: ChangeSite): ScriptPart;
  /** Checks that run only when the prior state is read. */
  inspection?(change: C): ScriptPart | undefined;
  /** Set if the script runs as the login user on a node's own unit. Returns the one command that it runs with sudo. */
  sudoCommand?(input: PlacedChange<C>, unit: ChangedUnit, isRollback: boolean): readonly string[];
  /** Checks whether an earlier step on the host produces the state that this one starts from. */
  follows?(later: PlacedChange<C>, earlier: PlacedChange): boolean;
  /** Checks whether the step puts the plan's earlier changes to files into effect. */
  activatesFiles?(change: C, status: ChangedUnit['status']): boolean;

  /** For a change that sets one value, the state that the script prints afterwards. */
  wanted?(change: C): string;
  /** The lines of the approval card. The default shows the prior state and `wanted`. */
  show?(input: HostChangeInput<C>, inspection: Inspection): readonly string[];
  /** Describes what the script's `undo` does, or says why there is none. The default restores the recorded value. */
  rollback?(input: HostChangeInput<C>): Rollback;
  /** What a person would type. It is empty if that depends on something that only the host knows. */
  byHand(change: C, unit: ChangedUnit | undefined): readonly string[];
}

export type Rollback = { readonly kind: 'restore'; readonly describe: string } | Exclude<Inverse, { kind: 'restore' }>;

export const undoBy = (describe: string): Rollback => ({ kind: 'restore', describe });

/** Stands for the prior state of a step that starts from what an earlier step leaves. */
export const NOT_YET_KNOWN = 'determined by the earlier steps';

/** The host's state before a change. Fields that the inspection script did not print are omitted. */
export interface Inspection {
  readonly journal?: string;
  readonly realPath?: string;
  readonly realTo?: string;
  readonly aliases: readonly string[];
  readonly toAliases: readonly string[];
  readonly identity?: string;
  /** What the path holds, and for a new link, what its target holds. */
  readonly content?: ContentKind;
  readonly toContent?: ContentKind;
  /** The first 11 files that a recursive change will leave alone. */
  readonly skipped: readonly string[];
  /** The data directories and the targets of links in them, with symbolic links resolved. */
  readonly dataDirs: readonly string[];
  /** The unit's primary name, if the change used an alias. */
  readonly unit?: string;
  readonly status?: ChangedUnit['status'];
  readonly state?: string;
  readonly copiedKib?: number;
  /** The route, firewall rule or other network table entry to delete, exactly as the host prints it. */
  readonly entry?: string;
  /** The line at which each edit starts, by the edit's index. */
  readonly lines: ReadonlyMap<number, string>;
  readonly problem: string | null;
}

/** The node to change through the service's API or commands, with the service's adapter and the cluster state. */
export interface ServiceTarget extends Pick<OpenSubject, 'subject' | 'observer'> {
  readonly state: unknown;
  readonly target: Target;
}

type PriorState = { readonly value: string | null } | Refusal;

/** A change that the service itself makes, through its API or a command that it declares. */
export interface ServiceKind<C extends Change> extends ChangeKind<C> {
  /** Reads the prior state. `earlier` has the plan's earlier steps on this service. */
  readBefore?(
    change: C,
    at: ServiceTarget & { readonly earlier: readonly Step[] },
    signal?: AbortSignal,
  ): PriorState | Promise<PriorState>;
  /** Derives the step and its rollback. The same input always gives the same calls. */
  build(change: C, before: string | null, at: ServiceTarget): Step | Refusal;
}
