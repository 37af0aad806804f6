import { describe, expect, it } from '@jest/globals';
import { MUTANTS } from '../../../../bench/lab/raft/mutants.js';
import { reproduce } from '../../../../bench/lab/raft/reproduce.js';
import { buildSchedule, type Schedule } from '../../../../bench/lab/raft/schedule.js';
import { simulate } from '../../../../bench/lab/raft/simulation.js';

describe('reproduce', () => {
  it('returns null for a schedule that does not fail', () => {
    expect(reproduce(buildSchedule(1))).toBeNull();
  });

  it('shrinks a failing schedule to a few events that fail the same way every time', () => {
    const mutant = MUTANTS['remains leader after its removal'];
    const schedule = findFailingSchedule((candidate) => simulate({ schedule: candidate, mutant }).violation !== null);
    const found = reproduce(schedule, { mutant });
    expect(found).toMatchObject({ kind: 'outsider-stands' });
    expect(found!.schedule.events.length).toBeLessThanOrEqual(4);
    for (let times = 0; times < 2; times += 1) {
      expect(simulate({ schedule: found!.schedule, mutant }).violation?.kind).toBe('outsider-stands');
    }
    expect(simulate({ schedule: found!.schedule }).violation).toBeNull();
  });

  it('logs events in chronological order', () => {
    const reportedSteps: [number, string][] = [];
    simulate({ schedule: buildSchedule(3), onTrace: (at, what) => reportedSteps.push([at, what]) });
    expect(reportedSteps.map(([at]) => at)).toEqual(reportedSteps.map(([at]) => at).sort((a, b) => a - b));
    expect(reportedSteps.map(([, what]) => what).join('\n')).toMatch(
      /n\d is the leader in term \d+; the membership since entry 5 is n1/,
    );
  });
});

function findFailingSchedule(fails: (schedule: Schedule) => boolean): Schedule {
  for (let seed = 1; seed <= 100; seed += 1) if (fails(buildSchedule(seed))) return buildSchedule(seed);
  throw new Error('100 seeds show nothing wrong');
}
