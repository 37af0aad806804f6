import { describe, expect, it } from '@jest/globals';
import { selectVerificationUnits } from '../../../../subjects/tikv/observe/verification-units.js';

const PD = ['pd-0', 'pd-1', 'pd-2'];
const NODES = [...PD, ...Array.from({ length: 300 }, (_, at) => `tikv-${at}`)];

function listSelectedUnits(cause: string, silent: readonly string[] = []) {
  const [kind = '', target = ''] = cause.split('/');
  const processes = selectVerificationUnits(
    { class: kind, target },
    {
      units: NODES.map((node) => ({ node, host: node, name: 'unit', sudo: true })),
      inventory: { pd: PD.map((name) => ({ name, clientUrl: '' })) },
      answering: new Set(NODES.filter((node) => !silent.includes(node))),
    },
  );
  return processes.map(({ node }) => node);
}

describe('verification in a cluster of 300 stores', () => {
  it.each([
    ['process-dead/tikv-7', ['tikv-7']],
    ['pd-quorum-lost/pd', PD],
    ['foreign-scheduler/tikv-7', [...PD, 'tikv-7']],
  ])('checks %s by querying the processes of %j', (cause, nodes) => {
    expect(listSelectedUnits(cause)).toEqual(nodes);
  });

  it('also queries an unresponsive process', () => {
    expect(listSelectedUnits('packet-filter/tikv-7', ['pd-0'])).toEqual(['pd-0', 'tikv-7']);
  });
});
