import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import type { Host } from '../../../src/host/host.js';
import { createLocalHost } from '../../../src/host/local.js';
import { aimOf } from '../../../subjects/obstacles/addresses.js';
import { deletionOf, insertionOf, ruleWords } from '../../../subjects/obstacles/filter-rule.js';
import { lookAtHostStates } from '../../../subjects/obstacles/look.js';
import { LIST_NFT, lossyNftRulesIn, NFT } from '../../../subjects/obstacles/nft-rule.js';
import { obstacleRows } from '../../../subjects/obstacles/rows.js';

const isPossible = spawnSync('unshare', ['--net', 'sh', '-c', 'nft list ruleset && iptables-save']).status === 0;
if (!isPossible) process.stderr.write('NOT RUN: the tests with a real nft (they need root, nftables and iptables)\n');

const RULESET = `table inet fw {
  chain in {
    type filter hook input priority 0;
    ip saddr 10.0.1.4 drop
    ip saddr 10.0.0.0/8 tcp dport 22 drop
    ip saddr 10.0.1.0/24 accept
    ip saddr 10.0.0.0/8 drop
    ip saddr != 10.0.2.1-10.0.2.9 counter packets 7 bytes 420 reject
    ip saddr 10.0.3.1 counter packets 2 bytes 120 drop
    ip saddr 10.0.3.2 counter packets 2 bytes 120 drop comment "$(echo text)"
  }
  chain unused { ip daddr 10.0.1.5 drop; }
}`;

/** In a network of its own that has these rules, and one of iptables. */
const inNetwork = (...commands: readonly string[]) =>
  execFileSync(
    'unshare',
    [
      '--net',
      'sh',
      '-ec',
      ['f=$(mktemp); cat > $f; nft -f $f; rm $f', 'iptables -I INPUT -s 10.0.9.9 -j DROP', ...commands].join('\n'),
    ],
    { input: RULESET, encoding: 'utf8' },
  );
const found = () => lossyNftRulesIn(inNetwork(LIST_NFT), inNetwork('iptables-save -c'));
const SERVICES = [{ node: 'tikv-1', host: 'kv-1', name: 'tikv-20160', sudo: true }];

function classify(command: string) {
  const words = command.split(' ').map((text) => ({ text }));
  return obstacleRows(() => SERVICES).flatMap((row) => row.classify({ words } as never, 'kv-1') ?? [])[0];
}

(isPossible ? describe : describe.skip)('rules of a real nftables', () => {
  it('count where they have met packets, or all of an address come to them', () => {
    expect(found().map((rule) => [ruleWords(rule), rule.packets])).toEqual([
      ['inet fw in ip saddr 10.0.1.4 drop', null],
      [expect.stringMatching(/^inet fw in ip saddr != 10.0.2.1-10.0.2.9 counter reject/), 7],
      ['inet fw in ip saddr 10.0.3.1 counter drop', 2],
    ]);
    expect(
      found()
        .map(aimOf)
        .map(({ way, holds }) => [way, holds?.('10.0.1.4'), holds?.('10.0.2.5')]),
    ).toEqual([
      ['from', true, false],
      ['from', true, false],
      ['from', false, false],
    ]);
  });

  it('are deleted, and put back where they stood, by commands that policy knows', () => {
    const [away, back] = [found().map(deletionOf), found().map(insertionOf).reverse()];
    expect(lossyNftRulesIn(inNetwork(...away, 'nft -a list table inet fw'))).toEqual([]);
    expect(inNetwork(...away, ...back, 'nft -s list ruleset')).toBe(inNetwork('nft -s list ruleset'));
    for (const command of [...away, ...back])
      expect(classify(command)).toMatchObject({ influence: { takesAway: ['tikv-1'] } });
  });
});

it.each([
  'nft flush ruleset',
  'nft add rule inet fw in accept',
  'nft add rule inet fw in -f rules drop',
  'nft delete rule inet fw in handle 2;flush ruleset',
])('`%s` is no change of one such rule', (command) => expect(classify(command)).toBeUndefined());

it('a host that refuses sudo for nft is asked for it once', async () => {
  const local = createLocalHost({ name: 'kv-1', path: '/usr/bin:/bin' });
  let refusals = 0;
  const host: Host = {
    ...local,
    run(request, signal) {
      const isNft = request.command.endsWith(LIST_NFT);
      refusals += Number(isNft);
      return local.run({ ...request, command: isNft ? 'false' : `echo COMMIT; echo ${NFT}` }, signal);
    },
  };
  const look = {
    services: SERVICES,
    programs: [],
    refused: new Set<string>(),
    hosts: new Map([['kv-1', host]]),
    clock: Date.now,
    timeoutMs: 10_000,
  };
  await lookAtHostStates(look);
  expect(await lookAtHostStates(look)).toMatchObject({ 'kv-1': { value: { filter: [] } } });
  expect(refusals).toBe(1);
});
