import { describe, expect, it } from '@jest/globals';
import { formatAddress, parseAddress, resolveReachableAddress } from '../../../src/subject/address.js';

describe('an address', () => {
  it.each([
    ['kv-1:20160', 'kv-1', '20160'],
    ['KV-1.Example.com:20160', 'kv-1.example.com', '20160'],
    ['[fd00::1]:20160', 'fd00::1', '20160'],
    ['[fd00::1]', 'fd00::1', ''],
    ['fd00::1', 'fd00::1', ''],
    ['::1', '::1', ''],
    ['10.0.1.4', '10.0.1.4', ''],
    [':20180', '', '20180'],
    ['[::]:20180', '::', '20180'],
  ])('%s has the host "%s" and the port "%s"', (text, host, port) => {
    expect(parseAddress(text)).toEqual({ host, port });
  });

  it('has brackets around IPv6 when it is written', () => {
    expect(formatAddress({ host: 'fd00::1', port: '20160' })).toBe('[fd00::1]:20160');
    expect(formatAddress({ host: 'kv-1', port: '20160' })).toBe('kv-1:20160');
  });
});

describe('the address at which a port is reached', () => {
  it.each(['0.0.0.0:20180', '[::]:20180', ':20180', '*:20180', '127.0.0.1:20180', '[::1]:20180', 'localhost:20180'])(
    'is on the host of its node when the node says %s',
    (told) => {
      expect(resolveReachableAddress(told, '10.0.1.4:20160')).toBe('10.0.1.4:20180');
      expect(resolveReachableAddress(told, '[fd00::1]:20160')).toBe('[fd00::1]:20180');
    },
  );

  it('is what the node says, when that is an address', () => {
    expect(resolveReachableAddress('10.0.9.4:20180', '10.0.1.4:20160')).toBe('10.0.9.4:20180');
    expect(resolveReachableAddress('127.0.0.1:20180', '127.0.0.1:20160')).toBe('127.0.0.1:20180');
  });

  it('stays on loopback for whoever came by loopback: the node may be on this machine', () => {
    expect(resolveReachableAddress('127.0.0.1:20180', 'kv-1:20160', '127.0.0.1:2379')).toBe('127.0.0.1:20180');
  });
});
