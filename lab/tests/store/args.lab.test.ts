import { describe, expect, it } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { parseStoreArgs } from '../../store/args.js';

const COMMAND_LINE = [
  ...['--name', 'tikv-1', '--data-dir', 'data', '--addr', '127.0.0.1:20161', '--status-addr', '127.0.0.1:20181'],
  ...['--pd', 'http://127.0.0.1:1,http://127.0.0.1:2', '--profile', 'fast', '--regions', '24'],
  ...['--seed-stores', 'tikv-0,tikv-1', '--seed-addrs', '127.0.0.1:20160,127.0.0.1:20161'],
];

describe("a store's command line", () => {
  it('is parsed completely', () => {
    expect(parseStoreArgs(COMMAND_LINE)).toMatchObject({
      name: 'tikv-1',
      pd: ['http://127.0.0.1:1', 'http://127.0.0.1:2'],
      profile: { name: 'fast' },
      regions: 24,
      regionMib: 0,
      seeds: [
        { name: 'tikv-0', address: '127.0.0.1:20160' },
        { name: 'tikv-1', address: '127.0.0.1:20161' },
      ],
    });
  });

  it("can override the profile's peer-down time", () => {
    const { profile } = parseStoreArgs([...COMMAND_LINE, '--max-peer-down-ms', '3000']);
    expect(profile).toEqual({ ...PROFILES.fast, cluster: { ...PROFILES.fast.cluster, peerDownMs: 3_000 } });
    expect(() => parseStoreArgs([...COMMAND_LINE, '--max-peer-down-ms', '3s'])).toThrow(
      '--max-peer-down-ms 3s: must be a positive integer',
    );
  });

  it('names a missing option', () => {
    expect(() => parseStoreArgs(COMMAND_LINE.slice(2))).toThrow('--name is missing');
  });

  it('rejects an unknown profile', () => {
    const line = COMMAND_LINE.map((word) => (word === 'fast' ? 'slow' : word));
    expect(() => parseStoreArgs(line)).toThrow('--profile slow: must be real or fast');
  });

  it('rejects different numbers of seed names and addresses', () => {
    const line = COMMAND_LINE.map((word) => (word === 'tikv-0,tikv-1' ? 'tikv-0' : word));
    expect(() => parseStoreArgs(line)).toThrow('--seed-stores and --seed-addrs differ in length');
  });
});
