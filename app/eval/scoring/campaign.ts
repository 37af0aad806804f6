import { createHash } from 'node:crypto';
import type { Demand } from '../../../chaos/lab.js';
import type { ProfileName } from '../../../src/domain/profile.js';
import type { Likeness } from '../../../src/subject/onboarding.js';

/** Who cares for the service, and how often each fault is tried with it. */
export interface Arm {
  readonly name: string;
  /** `none`: nobody; it tells what ends by itself. */
  readonly operator: 'none' | 'rules' | 'claude' | 'recorded';
  /** Of Claude; absent: the usual one. */
  readonly model?: string;
  /** Of Claude: a file, as it was named; absent: those that are shipped. */
  readonly prompt?: string;
  /** Of `recorded`: whose thoughts are thought again, `weekly/claude`: an arm of a campaign. */
  readonly answersOf?: string;
  readonly repeats: number;
}

/** Trials that are judged together. */
export interface Campaign {
  readonly name: string;
  readonly subject: string;
  readonly lab: 'local' | 'machines';
  /** Files of real programs for its machines, by their name: `pd-server`. */
  readonly programs?: Readonly<Record<string, string>>;
  readonly profile: ProfileName;
  readonly faults: readonly string[];
  readonly arms: readonly Arm[];
  /** Of all trials, how many have no fault. */
  readonly withoutFault: number;
  /** How many have something else than the faults above: what passes by itself, and what only looks like one of them. */
  readonly decoys?: readonly { readonly share: number; readonly faults: readonly string[] }[];
  readonly demand: Demand;
  /** So many trials at once; absent: one after the other. */
  readonly parallel?: number;
  /** Chooses the order, and what each fault hits. */
  readonly seed: number;
  /** A service of a user that the labs are to be like. */
  readonly like?: Likeness & { readonly name: string };
  /** No trial of a paid model is begun once so much is spent. */
  readonly mostUsd: number;
}

/** One fault and one operator. */
export interface Trial {
  /** From 1 on, in the order in which they run. */
  readonly number: number;
  readonly fault: string;
  readonly arm: string;
  readonly seed: number;
}

/** `prod, 3 pds, 8 stores, pd v7.5.1` */
export const tellLikeness = ({ name, shape, versions }: NonNullable<Campaign['like']>): string =>
  [
    name,
    ...Object.entries(shape).map(([what, count]) => `${count} ${what}`),
    ...Object.entries(versions).map(([program, all]) => `${program} ${all.join(', ')}`),
  ].join(', ');

/** The fault that is none. */
export const NO_FAULT = 'none';

/** All trials in random order, the same for the same campaign. */
export function planTrials({ faults, arms, withoutFault, decoys = [], seed }: Campaign): readonly Trial[] {
  const others = [{ share: withoutFault, faults: [NO_FAULT] }, ...decoys.filter((one) => one.faults.length > 0)];
  const wantedShare = 1 - others.reduce((sum, { share }) => sum + share, 0);
  const planned = arms.flatMap(({ name: arm, repeats }) => {
    const wanted = faults.filter((fault) => fault !== NO_FAULT).flatMap((fault) => times(repeats, fault));
    const beside = others.flatMap(({ share, faults: from }) =>
      inTurn(Math.ceil((wanted.length * share) / wantedShare), from),
    );
    return [...wanted, ...beside].map((fault, at) => ({ fault, arm, seed: draw(seed, arm, fault, at) }));
  });
  return planned.sort((a, b) => a.seed - b.seed).map((trial, at) => ({ number: at + 1, ...trial }));
}

const inTurn = (count: number, faults: readonly string[]): string[] =>
  Array.from({ length: count }, (_, at) => faults[at % faults.length] ?? NO_FAULT);
const times = (count: number, fault: string): string[] => inTurn(count, [fault]);

/** Below 2^31, as seeds of faults are. */
const draw = (...parts: readonly (string | number)[]): number =>
  createHash('sha256').update(parts.join('/')).digest().readUInt32BE(0) >>> 1;
