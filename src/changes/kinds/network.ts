import { z } from 'zod';
import { isFirewalldTable, isFirewallSet, NETWORK_TABLES } from '../../domain/changes/change.js';
import { forbid, reject } from '../../policy/changes/refusal.js';
import { joinWords } from '../../util/quote.js';
import { readScripts, type ScriptFile, type ScriptPart } from '../scripts/frame.js';
import { line, name } from './fields.js';
import { type ChangeOf, type HostKind, undoBy } from './kind.js';
import { ENTRY_FORMATS, getEntryRole, isAcceptRule, NETWORK_COMMANDS } from './network-entries.js';
import { listCutOff } from './traffic.js';

const network: HostKind<ChangeOf<'network'>> = {
  schema: z.strictObject({
    kind: z.literal('network'),
    table: z.enum(NETWORK_TABLES),
    operation: z.enum(['add', 'delete']),
    entry: line.min(1),
  }),
  needs: 'host',
  usage:
    'entry is as the comparison shows it: a line of ip route or ip rule, "ADDRESS dev DEV", "dev DEV root QDISC ...", "-t TABLE -A CHAIN RULE" or "FAMILY TABLE CHAIN RULE". To lift a ban, delete the member, not the rule: "SET MEMBER" (ipset) or "FAMILY TABLE SET MEMBER" (nft-set).',
  restoresHealthy: ({ table, entry, operation }, { has }) =>
    has(table, entry.trim(), operation === 'add' ? 'present' : null),
  guard({ table, entry }) {
    const { pattern, example } = ENTRY_FORMATS[table];
    return pattern.test(entry.trim()) ? null : reject(`the entry must look like \`${example}\``);
  },
  listDisrupted(input, members) {
    const { table, entry, operation } = input.change;
    const isAdded = (operation === 'add') !== input.isRollback;
    const blocks = getEntryRole(table, entry) === (isAdded ? 'blocks' : 'carries');
    return listCutOff(input, members, { blocks, mayDisturb: mayRedirect(input.change) });
  },
  mayDisturbTraffic: mayRedirect,
  canCutOffHost: () => true,
  removesBlock({ table, entry, operation }) {
    if (operation !== 'delete' || getEntryRole(table, entry) !== 'blocks') return false;
    // A rule that jumps to another chain may be the one that lets traffic in.
    const unquoted = entry.replace(/"[^"]*"/g, '');
    return !table.endsWith('tables') || /(?:-j (?:DROP|REJECT)|-P \w+ DROP|\bdrop|\breject)(?: |$)/.test(unquoted);
  },
  script: buildEntryPart,
  inspection: (change) => (change.table.startsWith('nft') ? buildTableOwnerPart(change) : undefined),
  follows: (later, { change }) =>
    change.kind === 'set-interface' ||
    (change.kind === 'network' && (change.entry === later.change.entry || change.table === 'address')),
  show({ change }, { entry = change.entry }) {
    if (change.operation === 'delete') return [`- ${entry}`];
    const isFirewall = change.table === 'iptables' || change.table === 'nftables';
    return [`+ ${change.entry}${isFirewall ? ` (${isAcceptRule(change.entry) ? 'first' : 'last'} in its chain)` : ''}`];
  },
  rollback: ({ change: { table, operation } }) =>
    operation === 'add'
      ? undoBy(`delete the added ${table} entry`)
      : undoBy(`restore the deleted ${table} entry${isFirewallSet(table) ? '' : ' at its original position'}`),
  byHand: ({ table, entry, operation }) => NETWORK_COMMANDS[table](entry.trim(), operation === 'add'),
};

function mayRedirect({ table, entry, operation }: ChangeOf<'network'>): boolean {
  if (isFirewallSet(table)) return true;
  if (table !== 'route' && table !== 'routing-rule') return false;
  return operation === 'add' || getEntryRole(table, entry) === 'either';
}

const setInterface: HostKind<ChangeOf<'set-interface'>> = {
  schema: z.strictObject({
    kind: z.literal('set-interface'),
    device: z.string().regex(/^\w[\w.-]{0,14}$/, 'must be the name of an interface'),
    setting: z.enum(['mtu', 'state']),
    value: z.string().regex(/^(\d{2,5}|up|down)$/, 'must be an MTU, `up` or `down`'),
  }),
  needs: 'host',
  usage: 'sets an MTU, or the state up or down, until a reboot.',
  restoresHealthy: ({ device, setting, value }, { has }) => has('interface', `${device} ${setting}`, value),
  guard: ({ setting, value }) =>
    /^\d+$/.test(value) === (setting === 'mtu')
      ? null
      : reject('the value must be a number for `mtu`, and `up` or `down` for `state`'),
  listDisrupted: (input, members) =>
    listCutOff(input, members, {
      blocks: input.change.value === (input.isRollback ? 'up' : 'down'),
      mayDisturb: mayLowerMtu(input.change, input.before),
    }),
  mayDisturbTraffic: mayLowerMtu,
  canCutOffHost: () => true,
  script: ({ device, setting, value }) => ({
    variables: { device, setting: setting === 'mtu' ? 'mtu' : '', value },
    functions: readScripts('network/device.sh', 'network/set-interface.sh'),
  }),
  follows: (later, { change }) =>
    change.kind === 'set-interface' && change.device === later.change.device && change.setting === later.change.setting,
  wanted: ({ value }) => value,
  byHand: ({ device, setting, value }) => [
    joinWords('ip', 'link', 'set', device, ...(setting === 'mtu' ? ['mtu'] : []), value),
  ],
};

function mayLowerMtu({ setting, value }: ChangeOf<'set-interface'>, before: string | null): boolean {
  return setting === 'mtu' && !(Number(value) >= Number.parseInt(before ?? '', 10));
}

const TUNABLE = /^((net|vm|fs)\.|kernel\.(pid_max|threads-max|numa_balancing|sched_|shm|sem$|msg))/;
/** These sysctl parameters trigger an action, run a program or protect the host. */
const NOT_TUNABLE =
  /\.\.|drop_caches|compact_memory|stat_refresh|flush$|binfmt_misc|protected_|suid_dumpable|mmap_min_addr|_key$|secret/;

const isNetworkParameter = (change: ChangeOf<'set-sysctl'>): boolean => change.name.startsWith('net.');

const setSysctl: HostKind<ChangeOf<'set-sysctl'>> = {
  schema: z.strictObject({ kind: z.literal('set-sysctl'), name, value: line }),
  needs: 'host',
  usage: 'sets a tuning parameter of the kernel, until a reboot.',
  restoresHealthy: (change, { has }) => has('sysctl', change.name, change.value),
  guard: (change) =>
    TUNABLE.test(change.name) && !NOT_TUNABLE.test(change.name)
      ? null
      : forbid(`${change.name} is not one of the kernel tuning parameters that Medic may change`),
  listDisrupted: (input, members) =>
    listCutOff(input, members, { blocks: false, mayDisturb: isNetworkParameter(input.change) }),
  mayDisturbTraffic: isNetworkParameter,
  canCutOffHost: isNetworkParameter,
  script: (change) => ({
    variables: { file: `/proc/sys/${change.name.replaceAll('.', '/')}`, value: change.value },
    functions: readScripts('network/set-sysctl.sh'),
  }),
  follows: (later, { change }) => change.kind === 'set-sysctl' && change.name === later.change.name,
  // The script's state begins with `= `, so that an empty value differs from one that cannot be read.
  wanted: ({ value }) => `= ${value}`,
  byHand: (change) => [joinWords('sysctl', '-w', `${change.name}=${change.value}`)],
};

export const NETWORK_KINDS = { network, 'set-interface': setInterface, 'set-sysctl': setSysctl };

/** Names the file with the functions for a change's table. A chain's drop policy has its own. */
export function nameTableScript({ table, entry }: ChangeOf<'network'>): string {
  const isPolicy = /^(-t \S+ -P|\S+ \S+ \S+ policy drop$)/.test(entry.trim());
  return hasChains(table) && isPolicy ? `${table}-policy` : table;
}

function buildEntryPart(change: ChangeOf<'network'>): ScriptPart {
  const { table, operation, entry } = change;
  const isFirewall = hasChains(table);
  const shared: ScriptFile[] = table === 'address' ? ['network/device.sh'] : [];
  return {
    variables: {
      operation,
      entry: entry.trim().replace(/\bcounter packets \d+ bytes \d+/, 'counter'),
      family: /[\da-f]*:[\da-f]*:| pref (low|medium|high)/.test(entry) ? '-6' : '-4',
      exact: isFirewall || isFirewallSet(table) ? 'yes' : '',
      // Insert a rule that accepts traffic at the top of the chain, because it would have no effect after a rule that
      // drops the same traffic.
      first: isFirewall && isAcceptRule(entry) ? '1' : '',
    },
    functions: readScripts(...shared, `network/${nameTableScript(change)}.sh`, 'network/entry.sh'),
  };
}

/** Makes the inspection refuse a change to an nftables table that another program manages. */
function buildTableOwnerPart({ entry }: ChangeOf<'network'>): ScriptPart {
  return {
    variables: { firewalld: isFirewalldTable(entry.trim().split(' ')[1]) ? 'yes' : '' },
    functions: readScripts('network/table-owner.sh'),
  };
}

const hasChains = (table: string): boolean => table === 'iptables' || table === 'nftables';
