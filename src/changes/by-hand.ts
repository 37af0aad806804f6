import type { ManualStep, Step, StepDraft } from '../domain/approval/proposal.js';
import type { Change, NetworkTable } from '../domain/changes/change.js';
import { describeChange } from '../domain/changes/describe.js';
import type { ChangedUnit } from '../domain/changes/prepared.js';
import { type Call, describeCall } from '../domain/diagnosis/query.js';
import { isAcceptRule } from '../policy/changes/disruption.js';
import type { OpenSubject } from '../subject/type.js';
import { quote, quoteIfNeeded } from '../util/quote.js';
import { listUpdateArguments } from './scripts/containers.js';

type Service = Pick<OpenSubject, 'formatAsCommand'>;

/** Turns a step into what a person would type. A typed change gets plain commands in place of its script. */
export function toManualStep({ call, change: prepared, describe, target }: Step, service: Service): ManualStep {
  const { change, site, diff = [], node = target } = prepared ?? {};
  if (prepared?.object) return { text: describe, host: null, commands: [prepared.object.command], diff };
  if (!change || !site) return { text: describe, ...formatCall(call, service), diff };
  const commands = listCommands(change, site.unit);
  return {
    text: describeChange(change, node, site.unit),
    host: site.host,
    commands,
    diff: change.kind === 'edit-file' || change.kind === 'restore-file' ? diff : [],
  };
}

/** For a plan that was refused before its steps were built, so that their hosts and units are not known. */
export function draftToManualStep(draft: StepDraft, service: Service): ManualStep {
  if (draft.kind === 'call') return { text: draft.describe, ...formatCall(draft.call, service), diff: [] };
  if (draft.kind !== 'change') {
    const text = draft.kind === 'action' ? `${draft.action} ${draft.target}` : draft.describe;
    return { text, host: null, commands: [], diff: [] };
  }
  const { change, target } = draft;
  const mark = (sign: string, text: string) => (text === '' ? [] : text.split('\n').map((line) => `${sign} ${line}`));
  const edits = change.kind === 'edit-file' ? change.edits : [];
  const diff = edits.flatMap((edit) => [...mark('-', edit.old), ...mark('+', edit.new)]);
  const commands = listCommands(change, undefined);
  return { text: describeChange(change, target), host: commands.length > 0 ? target : null, commands, diff };
}

const formatCall = (call: Call, { formatAsCommand }: Service): Pick<ManualStep, 'host' | 'commands'> =>
  call.kind === 'shell'
    ? { host: call.host, commands: [call.command] }
    : { host: null, commands: [formatAsCommand?.(call) ?? describeCall(call)] };

const join = (...words: readonly string[]): string => words.map(quoteIfNeeded).join(' ');

/** Returns none if the command depends on something that only the host knows. The step's text then has to do. */
function listCommands(change: Change, unit: ChangedUnit | undefined): readonly string[] {
  switch (change.kind) {
    case 'edit-file':
    case 'restore-file':
      return [join('sudoedit', change.path)];
    case 'create-file': {
      const { path, content, owner, mode } = change;
      return [
        `printf %s ${quote(content)} > ${quoteIfNeeded(path)}`,
        join('chown', owner, path),
        join('chmod', mode, path),
      ];
    }
    case 'create-directory':
      return [join('mkdir', '-m', change.mode, change.path), join('chown', change.owner, change.path)];
    case 'move':
      return [join('mv', '-n', change.path, change.to ?? '/var/tmp/')];
    case 'set-symlink':
      return [join('ln', '-sfn', '--', change.to, change.path)];
    case 'set-owner':
      return [join('chown', ...(change.recursive ? ['-R'] : []), change.owner, change.path)];
    case 'set-mode':
      return [join('chmod', change.mode, change.path)];
    case 'grant-owner-access':
      return [join('chmod', '-R', 'u+rwX', change.path)];
    case 'set-attribute':
      return [join('chattr', `${change.on ? '+' : '-'}${change.attribute}`, change.path)];
    case 'control-unit':
      return listUnitCommands(change, unit);
    case 'set-process-limit':
      return unit?.manager === 'systemd'
        ? [
            `prlimit --pid "$(${join('systemctl', 'show', '-p', 'MainPID', unit.name)} | cut -d= -f2)" --${change.resource}=${change.value}`,
          ]
        : [];
    case 'signal-process':
      return [`kill -${change.signal} ${change.pid}`];
    case 'set-memory-limit':
      return unit ? [join(unit.manager, 'update', '--memory', String(change.bytes), unit.name)] : [];
    case 'set-container':
      return unit ? [join(unit.manager, ...listUpdateArguments(change), unit.name)] : [];
    case 'network':
      return NETWORK_COMMANDS[change.table](change.entry.trim(), change.operation === 'add');
    case 'set-interface':
      return [join('ip', 'link', 'set', change.device, ...(change.setting === 'mtu' ? ['mtu'] : []), change.value)];
    case 'set-sysctl':
      return [join('sysctl', '-w', `${change.name}=${change.value}`)];
    case 'mount':
      if (change.operation === 'remount') return [join('mount', '-o', `remount,${change.options}`, change.path)];
      return [join(change.operation === 'mount' ? 'mount' : 'umount', change.path)];
    case 'set-service-setting':
    case 'admin-call':
    case 'run-operation':
    case 'run-statement':
    case 'restore-object':
    case 'patch-object':
    case 'scale':
    case 'restart-rollout':
      return [];
  }
}

function listUnitCommands(change: Extract<Change, { kind: 'control-unit' }>, unit: ChangedUnit | undefined) {
  const { name = change.unit, manager = 'systemd' } = unit ?? {};
  if (name === undefined || change.recreate) return [];
  if (!manager.startsWith('systemd')) return [join(manager, change.operation, name)];
  const systemctl = manager === 'systemd' ? 'systemctl' : 'systemctl --user';
  const reload = change.operation.endsWith('start') ? [`${systemctl} daemon-reload`] : [];
  return [...reload, `${systemctl} ${join(change.operation, name)}`];
}

/** An entry is a plan's own text, so each of its words is quoted. */
const withEntry = (command: string, entry: string): string =>
  `${command} ${join(...(entry.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replace(/^"(.*)"$/, '$1')))}`;

const useTool = (tool: string) => (entry: string, isAdded: boolean) => [
  withEntry(`${tool} ${isAdded ? 'add' : 'del'}`, entry),
];

const NETWORK_COMMANDS: Readonly<Record<NetworkTable, (entry: string, isAdded: boolean) => readonly string[]>> = {
  route: useTool('ip route'),
  'routing-rule': (entry, isAdded) => useTool('ip rule')(entry.replace(/^(\d+):/, 'priority $1'), isAdded),
  address: useTool('ip address'),
  neighbour: useTool('ip neighbour'),
  qdisc: (entry, isAdded) => useTool('tc qdisc')(isAdded ? entry : entry.replace(/ root .*/, ' root'), isAdded),
  ipset: useTool('ipset'),
  'nft-set'(entry, isAdded) {
    const [, set = '', member = ''] = /^(\S+ \S+ \S+) (.*)$/.exec(entry) ?? [];
    return [`${withEntry(`nft ${isAdded ? 'add' : 'delete'} element`, set)} ${quote(`{ ${member} }`)}`];
  },
  iptables(entry, isAdded) {
    if (isAdded) return [withEntry('iptables', isAcceptRule(entry) ? entry.replace(' -A ', ' -I ') : entry)];
    return [withEntry('iptables', entry.replace(' -A ', ' -D ').replace(/( -P \w+) DROP$/, '$1 ACCEPT'))];
  },
  nftables(entry, isAdded) {
    const [, chain = '', rule = ''] = /^(\S+ \S+ \S+) (.*)$/.exec(entry) ?? [];
    if (rule === 'policy drop')
      return [`${withEntry('nft chain', chain)} '{ policy ${isAdded ? 'drop' : 'accept'}; }'`];
    if (isAdded) return [`${withEntry(`nft ${isAcceptRule(entry) ? 'insert' : 'add'} rule`, chain)} ${quote(rule)}`];
    return [withEntry('nft -a list chain', chain), `${withEntry('nft delete rule', chain)} handle HANDLE`];
  },
};
