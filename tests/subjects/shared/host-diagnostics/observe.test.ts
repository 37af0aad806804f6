import { describe, expect, it } from '@jest/globals';
import { EMPTY_OUTCOME } from '../../../../src/host/host.js';
import { LIST_NFT, NFT } from '../../../../subjects/shared/host-diagnostics/firewall/nftables.js';
import { END_OF_READING, NFT_FOLLOWS } from '../../../../subjects/shared/host-diagnostics/network-reading.js';
import { observeHostStates } from '../../../../subjects/shared/host-diagnostics/observe.js';
import { listMembers } from '../../../../subjects/tikv/open/cluster.js';

const LOCAL = 'local 10.0.1.1 dev lo src 10.0.1.1 uid 0';
const REFUSAL = 'sudo: a password is required';

/** Queries a mock host, which prints `state` for the main command and `nft` for the nftables listing. */
function mockHost({ state, nft = '', address = '10.0.1.1:20160', stores = 1, timedOut = false }) {
  const commands: string[] = [];
  const run = async ({ command, sink }) => {
    commands.push(command);
    sink(Buffer.from(command.includes(LIST_NFT) ? `${state}${NFT_FOLLOWS}\n${nft}` : state));
    return { ...EMPTY_OUTCOME, exitCode: timedOut ? null : 0, timedOut };
  };
  const services = [{ node: 'tikv-0', host: 'kv-1', name: 'tikv-20160', sudo: true }];
  const list = Array.from({ length: stores }, (_, at) => {
    const own = at === 0 ? address : `10.1.${at >> 8}.${at % 256}:20160`;
    return { name: `tikv-${at}`, address: own, statusAddress: own };
  });
  const options = {
    minFreeRatio: 0.2,
    members: listMembers({ subject: 'tikv', pd: [], stores: list }, services),
    services,
    programs: ['tikv-server'],
    refused: new Set<string>(),
    hosts: new Map([['kv-1', { name: 'kv-1', run }]]),
    clock: Date.now,
    timeoutMs: 10_000,
  };
  return { commands, look: async () => (await observeHostStates(options))['kv-1'].value.traffic };
}

const buildCompleteOutput = (...lines: string[]) => [...lines, END_OF_READING, ''].join('\n');

describe('the firewall of a host', () => {
  it('is fully read with one login when it is empty', async () => {
    const { look, commands } = mockHost({ state: buildCompleteOutput('COMMIT', LOCAL) });
    expect(await look()).toMatchObject({ rules: [], rulesGap: null });
    expect(commands).toHaveLength(1);
  });

  it('names a peer whose firewall was not read', async () => {
    const look = (stores: number) => mockHost({ state: buildCompleteOutput('COMMIT', LOCAL), stores }).look();
    expect([(await look(1)).unreadPeer, (await look(2)).unreadPeer]).toEqual([undefined, 'tikv-1']);
  });

  it('is fully read with one login when the host has nft', async () => {
    const { look, commands } = mockHost({
      state: buildCompleteOutput('COMMIT', NFT, LOCAL),
      nft: buildCompleteOutput(),
    });
    expect(await look()).toMatchObject({ rules: [], rulesGap: null });
    expect(commands).toHaveLength(1);
  });

  it.each([
    ['nft times out', { state: buildCompleteOutput('COMMIT', NFT, LOCAL), timedOut: true }],
    ['sudo refuses', { state: buildCompleteOutput(REFUSAL, LOCAL) }],
    [
      'nft fails',
      { state: buildCompleteOutput('COMMIT', NFT, LOCAL), nft: 'netlink: Error: cache initialization failed' },
    ],
    ['the output is truncated', { state: `${LOCAL}\n*nat\nCOMMIT\n*filter\n:INPUT DROP` }],
    [
      'legacy tables exist too',
      { state: buildCompleteOutput('# Warning: iptables-legacy tables present', 'COMMIT', LOCAL) },
    ],
    ['the member has an IPv6 address', { state: buildCompleteOutput('COMMIT'), address: '[fd00::1]:20160' }],
    [
      "the member's address is not the host's",
      { state: buildCompleteOutput('COMMIT', '10.0.1.1 dev docker0 src 10.0.1.254') },
    ],
    ['the cluster has too many connections', { state: buildCompleteOutput('COMMIT', LOCAL), stores: 600 }],
  ])('is reported as incomplete when %s', async (_, host) => {
    expect((await mockHost(host).look()).rulesGap).toEqual(expect.any(String));
  });

  it('has unknown queues when tc prints nothing', async () => {
    expect((await mockHost({ state: buildCompleteOutput('COMMIT', LOCAL) }).look()).queues).toBeNull();
  });

  it('is not queried with sudo again after sudo refuses', async () => {
    const { look, commands } = mockHost({ state: buildCompleteOutput(REFUSAL, LOCAL) });
    await look();
    await look();
    expect(commands.map((command) => command.includes('sudo'))).toEqual([true, false]);
  });

  it.each([
    ['only once if sudo denies it', REFUSAL, 1],
    ['again after any other error', 'netlink: Error: Resource temporarily unavailable', 2],
  ])('is queried through nft %s', async (_, nft, times) => {
    const { look, commands } = mockHost({ state: buildCompleteOutput('COMMIT', NFT, LOCAL), nft });
    await look();
    await look();
    expect(commands.filter((command) => command.includes(LIST_NFT))).toHaveLength(times);
  });
});
