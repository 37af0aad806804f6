import { describe, expect, it } from '@jest/globals';
import {
  CLOSED_PHASES,
  IllegalMove,
  isClosed,
  nextPhase,
  OPEN_PHASES,
  type OpenPhase,
  type Phase,
  TRANSITIONS,
  type Transition,
} from '../../../../src/domain/ticket/phases.js';

const moves = Object.keys(TRANSITIONS) as Transition[];
const phases: readonly Phase[] = [...OPEN_PHASES, ...CLOSED_PHASES];
const isAllowedFrom = (move: Transition, phase: Phase) => (TRANSITIONS[move].from as readonly Phase[]).includes(phase);

describe('the phase table', () => {
  it.each(
    moves.flatMap((move) =>
      phases.filter((phase) => isAllowedFrom(move, phase)).map((phase) => [move, phase] as const),
    ),
  )('allows the transition %s from %s', (move, phase) => {
    expect(nextPhase(phase, move)).toBe(TRANSITIONS[move].to);
  });

  it('refuses every transition that it does not list', () => {
    const refused = moves.flatMap((move) =>
      phases.filter((phase) => !isAllowedFrom(move, phase)).map((phase) => [move, phase] as const),
    );
    expect(refused.length).toBeGreaterThan(200);
    for (const [move, phase] of refused) expect(() => nextPhase(phase, move)).toThrow(IllegalMove);
  });

  it('has no transition out of a closed phase', () => {
    for (const phase of CLOSED_PHASES) expect(moves.filter((move) => isAllowedFrom(move, phase))).toEqual([]);
  });

  it('leads from every open phase to a closed one, and every open phase can be escalated and aborted', () => {
    for (const phase of OPEN_PHASES) {
      expect(reachable(phase).some(isClosed)).toBe(true);
      expect(isAllowedFrom('aborted', phase)).toBe(true);
      if (phase !== 'escalated') expect(nextPhase(phase, 'escalated')).toBe('escalated');
    }
  });

  it('reaches resolved only from verifying', () => {
    expect(
      moves.filter((move) => TRANSITIONS[move].to === 'resolved').flatMap((move) => [...TRANSITIONS[move].from]),
    ).toEqual(['verifying', 'verifying']);
  });

  it('never lets a user close a ticket while a command may be running', () => {
    expect(TRANSITIONS.closedByPerson.from).not.toContain('remediating');
    expect(TRANSITIONS.closedByPerson.from).not.toContain('undoing');
  });

  it('lets a ticket clear by itself only in phases where no action can have run', () => {
    for (const phase of ['remediating', 'verifying', 'undoing'] satisfies OpenPhase[])
      expect(isAllowedFrom('selfCleared', phase)).toBe(false);
  });
});

function reachable(from: Phase): Phase[] {
  const seen = new Set<Phase>([from]);
  for (const phase of seen) for (const move of moves) if (isAllowedFrom(move, phase)) seen.add(TRANSITIONS[move].to);
  return [...seen];
}
