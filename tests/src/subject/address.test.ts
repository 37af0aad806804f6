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

  it('is formatted with brackets for IPv6', () => {
    expect(formatAddress({ host: 'fd00::1', port: '20160' })).toBe('[fd00::1]:20160');
    expect(formatAddress({ host: 'kv-1', port: '20160' })).toBe('kv-1:20160');
  });
});

describe('the reachable address of a port', () => {
  it.each(['0.0.0.0:20180', '[::]:20180', ':20180', '*:20180', '127.0.0.1:20180', '[::1]:20180', 'localhost:20180'])(
    'uses the host of the node when the node advertises %s',
    (advertised) => {
      expect(resolveReachableAddress(advertised, '10.0.1.4:20160')).toBe('10.0.1.4:20180');
      expect(resolveReachableAddress(advertised, '[fd00::1]:20160')).toBe('[fd00::1]:20180');
    },
  );

  it('is the advertised address when that is usable', () => {
    expect(resolveReachableAddress('10.0.9.4:20180', '10.0.1.4:20160')).toBe('10.0.9.4:20180');
    expect(resolveReachableAddress('127.0.0.1:20180', '127.0.0.1:20160')).toBe('127.0.0.1:20180');
  });

  it('stays on loopback when the caller connected through loopback, because the node may be local', () => {
    expect(resolveReachableAddress('127.0.0.1:20180', 'kv-1:20160', '127.0.0.1:2379')).toBe('127.0.0.1:20180');
  });
});
