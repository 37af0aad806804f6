import { createHash } from 'node:crypto';
import type { LoadPattern } from '../../../chaos/lab.js';
import type { ProfileName } from '../../../src/domain/profile.js';
import type { ClusterSpec } from '../../../src/subject/onboarding.js';

/** A Medic configuration to evaluate, such as Claude with a given prompt, and its number of trials per fault. */
export interface Arm {
  readonly name: string;
  /** `none` runs without an operator, which shows which faults clear on their own. */
  readonly operator: 'none' | 'rules' | 'claude' | 'recorded';
  /** The model for `claude`. If omitted, the default model is used. */
  readonly model?: string;
  /** The prompt file for `claude`, as the user named it. If omitted, the default prompts are used. */
  readonly prompt?: string;
  /** For `recorded`, the campaign and arm whose model responses are replayed, such as `weekly/claude`. */
  readonly answersOf?: string;
  readonly repeats: number;
}

export interface Campaign {
  readonly name: string;
  readonly subject: string;
  readonly lab: 'local' | 'machines';
  /** Paths of the real binaries for the lab's machines, keyed by program name, such as `pd-server`. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Whether the campaign refuses to start if it would have to simulate a program. */
  readonly requireRealPrograms?: boolean;
  readonly profile: ProfileName;
  /** Absolute paths of files with further faults. */
  readonly faultFiles?: readonly string[];
  readonly faults: readonly string[];
  readonly arms: readonly Arm[];
  /** Fraction of all trials that have no fault. */
  readonly withoutFault: number;
  /** A decoy clears on its own or only resembles a fault under test. `share` is a fraction of the trials. */
  readonly decoys?: readonly { readonly share: number; readonly faults: readonly string[] }[];
  readonly demand: LoadPattern;
  /** Number of concurrent trials. If omitted, trials run one at a time. */
  readonly parallel?: number;
  /** Random seed that determines the trial order and the target of each fault. */
  readonly seed: number;
  /** Spec of a user's cluster that the labs should resemble. */
  readonly like?: ClusterSpec & { readonly name: string };
  /** The most that all trials together may spend on model calls. */
  readonly mostUsd: number;
}

export interface Trial {
  /** Position in the run order, starting at 1. */
  readonly number: number;
  readonly fault: string;
  readonly arm: string;
  readonly seed: number;
}

/** Describes a cluster spec, for example `prod, 3 pds, 8 stores, pd v7.5.1`. */
export const describeClusterSpec = ({ name, shape, versions }: NonNullable<Campaign['like']>): string =>
  [
    name,
    ...Object.entries(shape).map(([what, count]) => `${count} ${what}`),
    ...Object.entries(versions).map(([program, all]) => `${program} ${all.join(', ')}`),
  ].join(', ');

/** Fault name of a control trial, in which nothing is injected. */
export const NO_FAULT = 'none';

/** Plans all trials in a random order that is reproducible for the same campaign. */
export function planTrials({ faults, arms, withoutFault, decoys = [], seed }: Campaign): readonly Trial[] {
  const others = [{ share: withoutFault, faults: [NO_FAULT] }, ...decoys.filter((one) => one.faults.length > 0)];
  const wantedShare = 1 - others.reduce((sum, { share }) => sum + share, 0);
  const planned = arms.flatMap(({ name: arm, repeats }) => {
    const wanted = faults.filter((fault) => fault !== NO_FAULT).flatMap((fault) => repeatFault(repeats, fault));
    const additionalFaults = others.flatMap(({ share, faults: from }) =>
      cycleFaults(Math.ceil((wanted.length * share) / wantedShare), from),
    );
    return [...wanted, ...additionalFaults].map((fault, at) => ({
      fault,
      arm,
      seed: deriveSeed(seed, arm, fault, at),
    }));
  });
  return planned.sort((a, b) => a.seed - b.seed).map((trial, at) => ({ number: at + 1, ...trial }));
}

const cycleFaults = (count: number, faults: readonly string[]): string[] =>
  Array.from({ length: count }, (_, at) => faults[at % faults.length] ?? NO_FAULT);
const repeatFault = (count: number, fault: string): string[] => cycleFaults(count, [fault]);

/** Derives a seed from `parts`. The result is below 2^31, as a fault's seed must be. */
const deriveSeed = (...parts: readonly (string | number)[]): number =>
  createHash('sha256').update(parts.join('/')).digest().readUInt32BE(0) >>> 1;
