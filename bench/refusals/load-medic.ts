import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The parts of a built Medic that the benchmark uses. Each must also exist in the releases that it is compared with. */
export type Medic = typeof import('../../activities/evaluate-proposal.js') &
  typeof import('../../activities/query-route.js') &
  typeof import('../../app/config/checks.js') &
  typeof import('../../app/config/content.js') &
  typeof import('../../app/config/hosts.js') &
  typeof import('../../app/config/known-names.js') &
  typeof import('../../app/config/medic.js') &
  typeof import('../../app/replay/whatif/activity-context.js') &
  typeof import('../../app/worker/self-scope.js') &
  typeof import('../../app/worker/subject-policy.js') &
  typeof import('../../src/checks/console/open.js') &
  typeof import('../../src/checks/queries/open.js') &
  typeof import('../../src/config/agent.js') &
  typeof import('../../src/tools/contribution.js') &
  typeof import('../../src/tools/open.js') &
  typeof import('../../subjects/registry.js') &
  typeof import('../../subjects/shared/pods/changes/kinds.js');

const MODULES = [
  'activities/evaluate-proposal',
  'activities/query-route',
  'app/config/checks',
  'app/config/content',
  'app/config/hosts',
  'app/config/known-names',
  'app/config/medic',
  'app/replay/whatif/activity-context',
  'app/worker/self-scope',
  'app/worker/subject-policy',
  'src/checks/console/open',
  'src/checks/queries/open',
  'src/config/agent',
  'src/tools/contribution',
  'src/tools/open',
  'subjects/registry',
  'subjects/shared/pods/changes/kinds',
];

export async function loadMedic(checkout: string): Promise<Medic> {
  const load = (path: string) => import(pathToFileURL(join(checkout, 'dist', `${path}.js`)).href);
  return Object.assign({}, ...(await Promise.all(MODULES.map(load))));
}
