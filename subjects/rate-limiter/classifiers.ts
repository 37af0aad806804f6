import type { HttpClassifier } from '../../src/policy/classifier.js';
import { type Argv, type CommandClass, type CommandClassifier, READ } from '../../src/policy/classifier.js';
import { REDIS_HTTP_CLASSIFIERS, TOOL_CLASSIFIERS } from '../redis/classifiers.js';
import { LABCTL } from '../shared/processes/labctl.js';

const CLUSTER_WIDE_MUTATION: CommandClass = {
  kind: 'mutate',
  reversible: true,
  restorative: false,
  influence: { touches: ['cluster'], takesAway: [] },
};

function classifyCtl({ words }: Argv): CommandClass | null {
  if (words.some((word) => word.dynamic || word.multi)) return null;
  const [verb = '', what = '', ...rest] = words.slice(1).map(({ text }) => text);
  const isRead = (verb === 'revision' || verb === 'limits') && what === '';
  if (isRead) return READ;
  const isKnown =
    (verb === 'deploy' && what !== '' && rest.length === 0) ||
    (verb === 'limits' && what === 'restore' && rest.length === 0) ||
    (verb === 'limits' && what === 'set' && rest.length === 2);
  return isKnown ? CLUSTER_WIDE_MUTATION : null;
}

export const COMMAND_CLASSIFIERS: readonly CommandClassifier[] = [
  { program: 'limiterctl', classify: classifyCtl },
  ...LABCTL.rows,
  ...TOOL_CLASSIFIERS,
];

export const HTTP_CLASSIFIERS: readonly HttpClassifier[] = [
  { api: 'limiter', method: 'GET', path: /^\/status$/, classify: () => READ },
  {
    api: 'limiter',
    method: 'POST',
    path: /^\/cache\/clear$/,
    // Clearing the cache loses nothing, because all cached data is also in Redis.
    classify: ({ node }) => ({
      kind: 'mutate',
      reversible: true,
      restorative: true,
      influence: { touches: node === undefined ? [] : [node], takesAway: [] },
    }),
  },
  ...REDIS_HTTP_CLASSIFIERS,
];
