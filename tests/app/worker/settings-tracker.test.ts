import { describe, expect, it } from '@jest/globals';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { createSettingsTracker } from '../../../app/worker/settings-tracker.js';
import { createLampContext } from '../../activities/lamp-subject.js';

/** Builds a toy service, a lamp, whose dimmer setting defaults to 100. */
function createDimmerContext(dimmer: { value: string | null }): SubjectContext {
  const context = createLampContext({ on: true, serial: 's1' }, '/nowhere') as SubjectContext;
  const dimmerQuery = { kind: 'http', api: 'house', method: 'GET', path: '/dimmer' } as const;
  return {
    ...context,
    subject: {
      ...context.subject,
      defaultSettings: {
        queries: [dimmerQuery],
        compare: ([value]) => (value === 100 ? [] : [{ name: 'dimmer', value: `${value}`, shipped: '100' }]),
      },
    },
    observer: {
      ...context.observer,
      http: async () => ({ status: dimmer.value === null ? null : 200, body: dimmer.value ?? '', node: null }),
    },
  };
}

describe('the settings history', () => {
  it('reports between which polls a setting changed, and who changed it if the repository shows that', async () => {
    const dimmer: { value: string | null } = { value: '100' };
    const kept = new Map<string, unknown>();
    let now = Date.parse('2026-12-24T09:00:00.000Z');
    const open = () =>
      createSettingsTracker({
        subjectContexts: new Map([['lamp', createDimmerContext(dimmer)]]),
        getStateStore: (subject) => ({
          read: async () => kept.get(subject) ?? null,
          write: async (value) => void kept.set(subject, structuredClone(value)),
        }),
        describeLastChange: async (setting) => (setting === 'dimmer' ? 'Ana on 2026-12-24: save power' : null),
        now: () => now,
      });
    expect(await open().listNonDefault('lamp')).toEqual([]);
    dimmer.value = '20';
    now += 3_600_000;
    const changed = {
      name: 'dimmer',
      value: '20',
      shipped: '100',
      history:
        'changed between 2026-12-24T09:00:00.000Z and 2026-12-24T10:00:00.000Z; committed to the repository by Ana on 2026-12-24: save power',
    };
    expect(await open().listNonDefault('lamp')).toEqual([changed]);
    now += 3_600_000;
    expect(await open().listNonDefault('lamp')).toEqual([changed]);
    dimmer.value = null;
    expect(await open().listNonDefault('lamp')).toEqual([]);
  });
});
