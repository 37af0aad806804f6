import { describe, expect, it } from '@jest/globals';
import { listUpstreamCauses } from '../../activities/capacity.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import type { Step } from '../../src/domain/approval/proposal.js';
import type { Call } from '../../src/domain/diagnosis/query.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import type { TikvState } from '../../subjects/tikv/state.js';
import { AT, healthy, justKilled } from '../subjects/tikv/states.js';
import { EMPTY_SELF_SCOPE } from '../support/empty-self-scope.js';
import { createLampContext } from './lamp-subject.js';

const SUBJECT_CONTEXT: SubjectContext = {
  ...(createLampContext({ on: true, serial: 's' }, '/bin') as unknown as SubjectContext),
  subject: TIKV as SubjectContext['subject'],
};
const step = (call: Call, target = 'tikv-2', action: string | null = null): Step => ({
  describe: 'x',
  action,
  target,
  call,
  inverse: { kind: 'none', why: '' },
  timeoutMs: 1,
});
const shell = (command: string): Call => ({ kind: 'shell', host: 'lab', command });
const pd = (method: 'POST' | 'DELETE', path: string): Call => ({
  kind: 'http',
  api: 'pd',
  method,
  path: `/pd/api/v1${path}`,
});

function getUpstreamCauses(clusterState: TikvState, ...steps: readonly Step[]): readonly string[] {
  const rules = { ...TIKV, self: EMPTY_SELF_SCOPE, endpoints: {} };
  return listUpstreamCauses({ subjectContext: SUBJECT_CONTEXT, rules, facts: { clusterState, at: AT }, steps });
}

describe('the requirement to rule out upstream causes before a change', () => {
  it.each<[string, Step]>([
    ['stopping a healthy store', step(shell('labctl stop tikv-1'), 'tikv-1')],
    ['stopping a healthy store, regardless of the declared target', step(shell('labctl stop tikv-1'), 'tikv-2')],
    ['running an unclassified command on a healthy store', step(shell('systemctl restart tikv'), 'tikv-1')],
    ['moving the PD leader', step(pd('POST', '/leader/transfer/pd-2'), 'pd')],
    ['evicting leaders', step(pd('POST', '/schedulers'), 'tikv-2')],
    ['moving replicas with operators', step(pd('POST', '/operators'), 'cluster')],
    ['removing a store', step(pd('DELETE', '/store/3'), 'tikv-2')],
  ])('applies to %s', (_, one) => {
    expect(getUpstreamCauses(justKilled(), one)).toEqual(TIKV.upstream);
  });

  it.each<[string, Step]>([
    ['starting a dead store', step(shell('labctl start tikv-2'), 'tikv-2', 'start-store')],
    ['stopping a store that has already failed', step(shell('labctl stop tikv-2'))],
    ['running a read-only command', step(shell('labctl ps'), 'tikv-1')],
    ['cancelling operators', step(pd('DELETE', '/operators'), 'cluster')],
    ['cancelling the removal of a store', step(pd('POST', '/store/3/state?state=Up'))],
  ])('does not apply to %s', (_, one) => {
    expect(getUpstreamCauses(justKilled(), one)).toEqual([]);
  });

  it('applies to a whole plan if it applies to any step', () => {
    const start = step(shell('labctl start tikv-2'), 'tikv-2', 'start-store');
    expect(getUpstreamCauses(justKilled(), start, step(pd('POST', '/schedulers')))).toEqual(TIKV.upstream);
    expect(getUpstreamCauses(healthy(), step(shell('labctl stop tikv-2 && labctl start tikv-2')))).toEqual(
      TIKV.upstream,
    );
  });

  it('does not apply to a service that defines no upstream causes', () => {
    const lampContext = createLampContext({ on: true, serial: 's' }, '/bin') as unknown as SubjectContext;
    const rules = { ...lampContext.subject, self: EMPTY_SELF_SCOPE, endpoints: {} };
    const facts = { clusterState: { on: true, serial: 's' }, at: AT };
    expect(
      listUpstreamCauses({ subjectContext: lampContext, rules, facts, steps: [step(shell('smash lamp'), 'lamp')] }),
    ).toEqual([]);
  });
});
