import { describe, expect, it } from '@jest/globals';
import type { Comparison, Difference } from '../../../src/domain/drift/comparison.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { listDifferences } from '../../../src/drift/compare/compare.js';
import { findRelated, readOutlinesAhead } from '../../../src/drift/compare/related.js';
import { buildBlockCandidate, buildDifferenceCandidate } from '../../../src/drift/rules/candidates.js';
import { listSuspects } from '../../../src/drift/rules/explain.js';
import { parseNetworkTables } from '../../../src/drift/snapshot/network-facts.js';
import { Records } from '../../../src/drift/snapshot/records.js';
import { added, CONFIG, comparisonWith, DROP_IN, differs, edited, fatal, minutesAgo } from './comparisons.js';
import { RUNNING } from './diagnose.js';
import { buildBaseline, buildContext, buildSnapshot } from './snapshots.js';

const BAD = edited(CONFIG, ['pool-size = 4'], ['pool-size = 0']);
const EXITED = { source: 'exit status', text: 'exited with status 1, result exit-code', isFatal: true };
const CRASHED = { errors: [fatal('invalid pool-size'), EXITED] };

function on(number: number, differences: Difference[], rest: Partial<Comparison> = {}): Comparison {
  const comparison = comparisonWith({ node: `app-${number}`, host: `host-${number}`, differences, ...rest });
  return { ...comparison, dependencies: { ...comparison.dependencies, addresses: [`10.0.1.${number + 3}:7000`] } };
}

/** Relates the other comparisons to the first, as the comparer does, and summarises what the rules make of that. */
async function diagnose(own: Comparison, ...others: Comparison[]) {
  const nodes = [own, ...others].map(({ node, host, dependencies: { addresses } }) => ({
    name: node,
    role: 'app',
    host,
    addresses,
    runner: { kind: 'systemd' },
  }));
  const read = async ({ name }) => others.find(({ node }) => node === name);
  const comparison = { ...own, ...(await findRelated(own, { node: nodes[0], nodes }, read)) };
  const recorded = { comparison, id: evidenceId(2) };
  const candidate =
    buildDifferenceCandidate(recorded, listSuspects(comparison, [])) ?? buildBlockCandidate(recorded, {});
  const steps = candidate?.repair?.steps.map(({ target, change }) => `${change.operation ?? change.kind} ${target}`);
  return { ...candidate, steps, facts: candidate?.assess({}).facts };
}

describe('one change on several nodes', () => {
  it.each([
    ['an edit', BAD, ['app-2 outline', 'app-3 outline', 'app-2 all']],
    ['a changed unit', differs('unit', 'LimitNOFILE', ['1024', '20']), ['app-2 outline', 'app-3 outline', 'app-2 all']],
    ['a change that no outline shows', differs('mode', CONFIG, ['0644', '0000']), ['app-2 all', 'app-3 all']],
  ])('has only the nodes that may have it read in full, if it is %s', async (_, change, expected) => {
    const build = (number, differences, rest) => ({ ...on(number, [], rest), differences });
    const all = [build(1, [change], CRASHED), build(2, [change], RUNNING), build(3, [], RUNNING)];
    const nodes = all.map(({ node, host }) => ({ name: node, host, addresses: [], runner: { kind: 'systemd' } }));
    const reads: string[] = [];
    const { related } = await findRelated(all[0], { node: nodes[0], nodes }, async ({ name }, part = 'all') => {
      reads.push(`${name} ${part}`);
      return all.find(({ node }) => node === name);
    });
    expect([reads, related.map(({ node }) => node)]).toEqual([expected, ['app-2']]);
  });

  it('does not wait for a node that hangs, and lists it as unread', async () => {
    const change = differs('mode', CONFIG, ['0644', '0000']);
    const all = [on(1, [change], CRASHED), on(2, [change], RUNNING), on(3, [], RUNNING)];
    const nodes = all.map(({ node, host }) => ({ name: node, host, addresses: [], runner: { kind: 'systemd' } }));
    const target = { node: nodes[0], nodes };
    const read = async ({ name }) => (name === 'app-3' ? new Promise(() => {}) : all[1]);
    const found = await findRelated(all[0], target, readOutlinesAhead(target, read, Promise.resolve()));
    expect(found).toMatchObject({ related: [{ node: 'app-2' }], unreadNodes: ['app-3'] });
  });

  it('is reverted everywhere, and only the node that is down is started', async () => {
    const found = await diagnose(
      on(1, [BAD], CRASHED),
      on(2, [BAD], RUNNING),
      on(3, [BAD], RUNNING),
      on(4, [], RUNNING),
    );
    expect(found.steps).toEqual(['edit-file app-1', 'edit-file app-2', 'edit-file app-3', 'restart app-1']);
    expect(found.facts.at(-1).text).toMatch(/app-2 and app-3 .* next outage/);
  });

  it('is reverted once if the nodes share a host, which the title names', async () => {
    const found = await diagnose(on(1, [BAD], CRASHED), on(2, [BAD], { ...RUNNING, host: 'host-1' }));
    expect(found.steps).toEqual(['edit-file app-1', 'restart app-1']);
    expect(found.repair.title).toContain('on host-1');
  });

  it('is reverted on every member before any starts, if they are all down', async () => {
    const found = await diagnose(...[1, 2, 3].map((number) => on(number, [BAD], CRASHED)));
    expect(found.steps.slice(3)).toEqual(['restart app-1', 'start app-2', 'start app-3']);
    expect(found.claim).toContain('app-1, app-2 and app-3');
  });

  it.each([
    ['does not start a node that was stopped on purpose', on(2, [BAD]), ['edit-file app-2']],
    [
      'does not start a masked unit',
      on(2, [BAD], { errors: [{ ...EXITED, text: 'LoadState=masked' }] }),
      ['edit-file app-2'],
    ],
    ['leaves a node that started with it', on(2, [BAD], { process: 'running', startedAt: minutesAgo(0) }), []],
    ['leaves another value of the setting', on(2, [edited(CONFIG, ['pool-size = 4'], ['pool-size = 8'])], RUNNING), []],
    ['edits a file that two nodes share once', on(2, [BAD], { ...RUNNING, host: 'host-1' }), []],
  ])('%s', async (_, peer, steps) => {
    expect((await diagnose(on(1, [BAD], CRASHED), peer)).steps).toEqual(['edit-file app-1', ...steps, 'restart app-1']);
  });

  it("is recognised with each node's own address in it", async () => {
    const edit = (last: number) => edited(CONFIG, [], [`pool-size = "10.0.1.${last}"`]);
    expect((await diagnose(on(1, [edit(4)], CRASHED), on(2, [edit(5)], RUNNING))).steps).toContain('edit-file app-2');
  });

  it('makes systemd read a restored unit again, without stopping a running node', async () => {
    const edit = edited(DROP_IN, ['LimitNOFILE=100000'], ['LimitNOFILE=64']);
    const found = await diagnose(on(1, [edit], { errors: [fatal('too many open files')] }), on(2, [edit], RUNNING));
    expect(found.steps).toEqual(['edit-file app-1', 'edit-file app-2', 'restart app-1', 'start app-2']);
  });

  it('says which nodes were not checked', async () => {
    const peers = Array.from({ length: 22 }, (_, at) => on(at + 2, [BAD], RUNNING));
    const { steps, repair } = await diagnose(on(1, [BAD], CRASHED), ...peers);
    expect(steps).toHaveLength(22);
    expect(repair.risk).toContain('2 more nodes');
  });

  it('is not hidden by healthy peers that were given it while they ran', () => {
    const withLimit = (value: string) => buildSnapshot({ facts: { 'sysctl fs.file-max': value } });
    const context = { current: withLimit('100'), baseline: buildBaseline(withLimit('900000')) };
    const compare = (peer) => listDifferences(buildContext({ ...context, peers: [peer] }));
    expect(compare(buildBaseline(withLimit('900000'), withLimit('100')))).toHaveLength(1);
    expect(compare(buildBaseline(withLimit('100')))).toEqual([]);
  });
});

it.each([
  ['set-owner', differs('owner', '/data/app', ['app:app', 'root:root'], { isAccessLost: true })],
  ['stop', differs('listener', 'tcp/7000', ['unit app', 'unit squatter'])],
  ['delete', added('iptables', '-t filter -A INPUT -s 10.0.1.5/32 -j DROP')],
])('one plan also has a %s step for a second cause that no error has shown yet', async (step, second) => {
  const { steps } = await diagnose(on(1, [BAD, second], CRASHED));
  expect(steps).toEqual(['edit-file app-1', `${step} app-1`, 'restart app-1']);
});

describe('a firewall set on the hosts that a node depends on', () => {
  const nft = (members: string, rule = 'ip saddr @banned drop') => ({
    nftables: `table inet guard { # handle 1\n set banned { # handle 2\n type ipv4_addr\n flags timeout\n${members && `elements = { ${members} }\n`} }\n chain input { # handle 3\n ${rule} # handle 4\n }\n}`,
  });
  const ipset = (members: string[], match = '--dport 7000 -m set --match-set f2b src -j REJECT') => ({
    iptables: `*filter\n[0:0] -A INPUT -p tcp -m tcp ${match}`,
    ipset: ['create f2b hash:ip timeout 600', ...members.map((one) => `add f2b ${one} timeout 590`)].join('\n'),
  });
  const ALLOW_LIST = '--dport 7000 -m set ! --match-set f2b src -j DROP';

  function toSnapshot(outputs: Record<string, string>) {
    const all = Object.entries({ iptables: '', ipset: '', nftables: '', ...outputs });
    const tables = parseNetworkTables(new Records(all.map(([name, text]) => `out\0${name}\0${text}\0`).join('')));
    const facts = tables.flatMap(([table, entries]) => entries.map((entry) => [`${table} ${entry}`, 'present']));
    return buildSnapshot({ facts: Object.fromEntries(facts), completeKinds: tables.map(([table]) => table) });
  }

  it.each([
    [
      'a ban',
      nft(''),
      nft('192.0.2.1,\n10.0.1.4 timeout 1h expires 59m'),
      ['delete nft-set inet guard banned 10.0.1.4'],
    ],
    ['a first ban, which also adds the rule', {}, ipset(['10.0.1.4']), ['delete ipset f2b 10.0.1.4']],
    ['a banned network', ipset([]), ipset(['10.0.1.0/24']), ['delete ipset f2b 10.0.1.0/24']],
    ['a gap in an allow list', ipset(['10.0.1.4'], ALLOW_LIST), ipset([], ALLOW_LIST), ['add ipset f2b 10.0.1.4']],
    ['a first ban of a stranger', {}, ipset(['192.0.2.1']), []],
    [
      'a ban from another port',
      nft('', 'tcp dport 22 ip saddr @banned drop'),
      nft('10.0.1.4', 'tcp dport 22 ip saddr @banned drop'),
      [],
    ],
    [
      'a new member of an allow list',
      nft('', 'ip saddr @banned accept'),
      nft('10.0.1.4', 'ip saddr @banned accept'),
      [],
    ],
  ])('after %s, leads to the same steps on each host', async (_, before, after, expected) => {
    const context = buildContext({ baseline: buildBaseline(toSnapshot(before)), current: toSnapshot(after) });
    const alone = (number: number, differences) => ({ ...on(number, [], RUNNING), differences });
    const hosts = [5, 6].map((number) => alone(number, listDifferences(context)));
    const { repair, cause } = await diagnose(alone(1, []), ...hosts);
    const steps = repair?.steps.map(({ target, change }) =>
      [target, change.operation, change.table, change.entry].join(' '),
    );
    expect(steps ?? []).toEqual(['app-5', 'app-6'].flatMap((node) => expected.map((step) => `${node} ${step}`)));
    expect(cause?.target).toBe(expected.length > 0 ? 'app-1' : undefined);
  });
});

it('does not blame a missing file of the data that no error names', async () => {
  const gone = differs('entry', '/data/app/wal/0.tmp', ['file', null]);
  expect((await diagnose(on(1, [gone]))).cause).toBeUndefined();
  expect((await diagnose(on(1, [BAD, gone], CRASHED))).claim).not.toContain('0.tmp');
  const named = { errors: [fatal('open /data/app/wal/0.tmp: no such file or directory')] };
  expect((await diagnose(on(1, [gone], named))).cause.class).toBe('file-missing');
});

it('quotes an error once, however many starts logged it', async () => {
  const error = { ...fatal('invalid pool-size'), context: Array(3).fill('invalid pool-size').join('\n') };
  const { facts } = await diagnose(on(1, [BAD], { errors: [error] }));
  expect(JSON.stringify(facts).match(/invalid pool-size/g)).toHaveLength(1);
});
