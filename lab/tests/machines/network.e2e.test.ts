import { randomUUID } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import { afterAll, expect, it } from '@jest/globals';
import { until } from '../../../tests/support/until.js';
import { addBridge, getLabTag, planNetwork, removeBridge } from '../../machines/network.js';
import { runSystemCommand } from '../../machines/system.js';
import { describeMachines } from './describe-machines.js';

describeMachines('the network of a lab whose machines were killed', () => {
  const dir = randomUUID();
  afterAll(() => removeBridge(dir));

  it('can be reused by that lab, but not by another', async () => {
    const left = planNetwork(dir);
    await addBridge(left);
    await runSystemCommand('ip', ['link', 'add', `dead-${getLabTag(dir)}`, 'master', left.bridge, 'type', 'veth']);
    await until('the bridge has no carrier', () => !(left.bridge in networkInterfaces()) || undefined);
    expect(() => planNetwork('another', left.prefix)).toThrow('is already in use');
    expect(planNetwork(dir, left.prefix)).toEqual(left);
  });
});
