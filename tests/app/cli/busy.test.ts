import { describe, expect, it } from '@jest/globals';
import { chooseTimingProfile, withOverloadHint } from '../../../app/cli/busy.js';
import { MedicError } from '../../../src/domain/errors.js';

describe('the timing profile of a new lab', () => {
  it('is the requested one if the machine can keep up', () => {
    expect(chooseTimingProfile({ profile: 'fast', isUsualProfile: true }, 1.5)).toEqual({ profile: 'fast', why: null });
    expect(chooseTimingProfile({ profile: 'real' }, 4)).toEqual({ profile: 'real', why: null });
  });

  it('is the slower one on a busy machine, unless the fast one was requested explicitly', () => {
    expect(chooseTimingProfile({ profile: 'fast', isUsualProfile: true }, 3)).toEqual({
      profile: 'real',
      why: 'this machine is too busy: everything takes 3.0 times as long as usual. Using --profile real instead, so expect this to take a few minutes',
    });
    expect(chooseTimingProfile({ profile: 'fast' }, 3)).toEqual({
      profile: 'fast',
      why: 'this machine is too busy: everything takes 3.0 times as long as usual. Keeping --profile fast, but the lab may fail even if no fault is injected; --profile real has longer timeouts',
    });
  });

  it('comes with a warning when even the slower one may be too fast', () => {
    expect(chooseTimingProfile({ profile: 'real' }, 12).why).toContain('too slow even for --profile real');
  });
});

describe('a start-up timeout', () => {
  const late = () => Promise.reject(new MedicError('MEDIC_LAB_UNHEALTHY', 'waited 60 s for the patrol'));

  it('names the busy machine as the reason', async () => {
    await expect(withOverloadHint(late(), () => 4)).rejects.toMatchObject({
      code: 'MEDIC_LAB_UNHEALTHY',
      message: 'waited 60 s for the patrol; this machine is too busy: everything takes 4.0 times as long as usual',
    });
  });

  it('does not blame load on an idle machine, or for errors that load does not cause', async () => {
    await expect(withOverloadHint(late(), () => 1)).rejects.toMatchObject({ message: 'waited 60 s for the patrol' });
    const wrong = Promise.reject(new MedicError('MEDIC_PORT_TAKEN', 'port 7233 is taken'));
    await expect(withOverloadHint(wrong, () => 9)).rejects.toMatchObject({ message: 'port 7233 is taken' });
  });
});
