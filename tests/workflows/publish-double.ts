import type { Patch } from '../../src/domain/approval/patch.js';
import type { Publication } from '../../src/domain/lasting/publication.js';
import type { AllActivities } from './ticket-double.js';

export const buildPublication = (patch: Patch, commandSha = ''): Publication => ({
  id: 'abc123',
  repository: '/srv/infra',
  patch,
  title: 'Patch a.txt',
  commandSha,
  sync: { owner: 'Argo CD', objects: [], workloads: [] },
});

/** Puts a step that publishes in the place of the mock's own or, without `sync`, after it. */
export const withPublishStep =
  (judge: AllActivities['judge'], publish: Publication): AllActivities['judge'] =>
  async (input) => {
    const judged = await judge(input);
    const [direct] = judged.proposal.steps;
    const call = { kind: 'http', api: 'git', method: 'POST', path: '/publish' };
    const step = { ...direct, describe: 'publish a patch', action: null, call, timeoutMs: 30_000, publish };
    return {
      ...judged,
      proposal: { ...judged.proposal, steps: publish.sync ? [step] : [direct, step] },
      origins: [{ node: 'tikv-2', path: 'deployment/tikv', owner: null, fix: null, patch: publish.patch }],
    };
  };
