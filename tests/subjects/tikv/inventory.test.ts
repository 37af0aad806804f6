import { describe, expect, it } from '@jest/globals';
import { findNodeByAddress, type TikvInventory } from '../../../subjects/tikv/inventory.js';

const INVENTORY: TikvInventory = {
  subject: 'tikv',
  pd: [{ name: 'pd-1', clientUrl: 'http://10.0.1.1:2379' }],
  stores: [
    { id: '4', name: 'store-4', address: '10.0.1.4:20160', statusAddress: '10.0.1.4:20180' },
    { id: '9', name: '10.0.1.4:20160', address: '10.0.1.4:20160', statusAddress: '10.0.1.4:20180' },
    { id: '5', name: '[fd00::5]:20160', address: '[fd00::5]:20160', statusAddress: '[fd00::5]:20180' },
  ],
};

describe('the node lookup by address', () => {
  it.each([
    ['10.0.1.4:20160', '10.0.1.4:20160'],
    ['store-9', '10.0.1.4:20160'],
    ['4', 'store-4'],
    ['[fd00::5]:9100', '[fd00::5]:20160'],
    ['fd00::5', '[fd00::5]:20160'],
    ['10.0.1.1:9100', 'pd-1'],
    ['10.0.1.4:9100', null],
    ['10.0.7.7:20160', null],
  ])('resolves %s to %s', (address, node) => {
    expect(findNodeByAddress(INVENTORY, address)).toBe(node);
  });
});
