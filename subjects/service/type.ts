import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import type { SubjectType } from '../../src/subject-type/type.js';
import { openSubject } from '../shared/open-subject.js';
import { listNodeSettings } from './layout.js';
import type { ServiceSettings } from './settings.js';
import type { ServiceState } from './state.js';
import { validateService } from './validate.js';

/** The generic service type, `type: service`, for software that Medic has no built-in knowledge of. */
export const SERVICE_TYPE: SubjectType<ServiceSettings> = {
  name: 'service',
  title: 'Service',
  watch: DEFAULT_WATCH,
  settings: async () => (await import('./settings.js')).SERVICE_SETTINGS,
  validate: validateService,
  listUnits: (settings, name) =>
    listNodeSettings(settings).flatMap(({ host, unit, container }) => (host === name && (unit ?? container)) || []),
  listDeclaredNodes: listNodeSettings,
  onboarding: async () => (await import('./onboarding.js')).SERVICE_ONBOARDING,
  describe: async () => (await import('./subject.js')).createServiceSubject({ name: 'service', minUp: 0, nodes: [] }),
  checkSupport: async (settings?: ServiceSettings) =>
    (await import('../shared/basics/support.js')).withBasics(
      {
        ...(!settings?.role && { roles: [...new Set(settings?.nodes?.map(({ role = 'node' }) => role) ?? ['node'])] }),
        facts: (await import('./discovery.js')).listFacts(settings ?? {}),
        operations: Object.keys(settings?.operations ?? {}),
      },
      { settings },
    ),
  open: async (settings, deps) => openSubject(settings, deps, (await import('./open.js')).openService),
  rules: async (settings) => (await import('./open.js')).loadOfflineRules(settings),
  openRecorded: async (state) => (await import('./open.js')).openRecorded(state as ServiceState),
};
