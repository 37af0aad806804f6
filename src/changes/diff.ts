import type { TextEdit } from '../domain/changes/change.js';
import { getEffectiveOperation, isRecursive } from '../domain/changes/prepared.js';
import { isAcceptRule } from '../policy/changes/disruption.js';
import type { HostChangeInput } from './commands.js';
import type { Inspection } from './inspect.js';
import { padMode } from './scripts/files.js';

/** Any file content in the diff comes from the proposed change, never from the file on the host. */
export function buildDiff(input: HostChangeInput, inspection: Inspection): readonly string[] {
  const { change, site } = input;
  const isRedirected = 'path' in change && site.realPath !== change.path;
  return [
    ...(isRedirected ? [`the path leads to ${site.realPath}`] : []),
    ...listChangedLines(input, inspection),
    ...(isRecursive(change) ? describeSkipped(input, inspection) : []),
    ...(site.addsCode ? ['this change adds a command or code that the host will run, so it needs two approvers'] : []),
    ...(site.confirmSeconds
      ? [`the host rolls this back after ${site.confirmSeconds} s unless Medic can log in again`]
      : []),
  ];
}

const MAX_SKIPPED_SHOWN = 10;

function describeSkipped({ site, before }: HostChangeInput, { skipped }: Inspection): readonly string[] {
  const what = site.skipped
    ? 'keys, other secrets and files with hard links elsewhere'
    : 'files with hard links elsewhere';
  const shown = [...skipped.slice(0, MAX_SKIPPED_SHOWN), ...(skipped.length > MAX_SKIPPED_SHOWN ? ['and more'] : [])];
  return [
    ...(site.skipped ? [] : ['this gives the folder back to the service, so any keys in it are included']),
    ...(before === null ? [`${what} are left alone`] : []),
    ...(shown.length > 0 ? [`${what} are left alone: ${shown.join(', ')}`] : []),
  ];
}

/** The resulting state, as the host would report it. `null` unless the change simply sets a value. */
export function getWantedState({ change }: Pick<HostChangeInput, 'change'>): string | null {
  switch (change.kind) {
    case 'set-symlink':
      return change.to;
    case 'set-owner':
      return change.owner;
    case 'set-mode':
      return padMode(change.mode);
    case 'grant-owner-access':
      return 'restricted entries: 0';
    case 'set-attribute':
      return change.on ? 'set' : 'clear';
    case 'set-process-limit':
    case 'set-interface':
      return change.value;
    case 'set-container':
      return change.property.startsWith('Network.') ? `connected, with the aliases: ${change.value}` : change.value;
    case 'set-memory-limit':
      return `${change.bytes} bytes`;
    case 'set-sysctl':
      return `= ${change.value}`;
    default:
      return null;
  }
}

function listChangedLines(input: HostChangeInput, { lines, entry }: Inspection): readonly string[] {
  const { change, site, before } = input;
  const prior = before ?? 'determined by the earlier steps';
  switch (change.kind) {
    case 'edit-file':
      return change.edits.flatMap((edit, index) => formatEdit(edit, lines.get(index)));
    case 'restore-file':
      return [`owner ${site.restored?.owner}, mode ${site.restored?.mode}`];
    case 'create-file':
      return prefixLines('+', change.content.replace(/\n$/, ''));
    case 'create-directory':
      return [];
    case 'move':
      return [
        ...(change.to === undefined ? [`it is kept as ${site.folder}/kept`] : []),
        ...(change.to === undefined || site.copiedKib === undefined
          ? []
          : [
              `${Math.ceil(site.copiedKib / 1024)} MiB is copied to another file system and verified, then the original is deleted`,
            ]),
      ];
    case 'control-unit': {
      const isOnlyStarted = change.operation !== getEffectiveOperation(change, site);
      const state = /start|stop/.test(change.operation) ? site.unit?.status : prior;
      return [`${site.unit?.name} is ${state}${isOnlyStarted ? ', so it will be started instead of restarted' : ''}`];
    }
    case 'network': {
      if (change.operation === 'delete') return [`- ${entry ?? change.entry}`];
      const isFirewall = change.table === 'iptables' || change.table === 'nftables';
      return [
        `+ ${change.entry}${isFirewall ? ` (${isAcceptRule(change.entry) ? 'first' : 'last'} in its chain)` : ''}`,
      ];
    }
    case 'mount':
      return [`now: ${prior}`];
    default:
      return [[prior, getWantedState(input)].map((value) => value?.replace(/^= /, '')).join(' → ')];
  }
}

export const formatEdit = (edit: TextEdit, line: string | undefined): readonly string[] => [
  ...(edit.old === '' ? ['at the end:'] : line === undefined ? [] : [`line ${line}:`]),
  ...prefixLines('-', edit.old),
  ...prefixLines('+', edit.new),
];

const prefixLines = (sign: string, text: string): readonly string[] =>
  text === '' ? [] : text.split('\n').map((line) => `${sign} ${line}`);
