import type { CommandRow, Word } from '../../../src/policy/row.js';
import type { Service } from '../processes/manager.js';
import { readIptablesMatches } from './firewall/iptables-matches.js';
import { SAFE_NFT_RULE } from './firewall/nftables.js';
import { RELOAD } from './setting.js';
import { asideOf, isStray } from './volume.js';

/**
 * What takes obstacles out of the way on a host, and puts them back. Anything else of these programs is left to the rows behind.
 */
export const obstacleRows = (services: () => readonly Service[]): readonly CommandRow[] => [
  ...filterRows(services),
  ...nftRows(services),
  ...queueRows(services),
  ...moveRows(services),
  ...reloadRows,
];

const nodesOn = (services: readonly Service[], host: string | null): readonly string[] =>
  services.filter((service) => host === null || service.host === host).map(({ node }) => node);

/** The queue that slows a host down, deleted or put back. */
const queueRows = (services: () => readonly Service[]): readonly CommandRow[] =>
  ['sudo', 'tc'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi)) return null;
      const [, verb] = QUEUE.exec(textOf(words)) ?? [];
      if (verb === undefined) return null;
      const influence = { touches: nodesOn(services(), host), takesAway: [] };
      return { kind: 'mutate', influence, reversible: true, restorative: verb === 'del' };
    },
  }));

const QUEUE = /^(?:sudo -n )?tc qdisc (del|add) dev [\w.-]+ root(?: (?:tbf|netem) [\w.%: -]+)?$/;

/** A file that is no data, and lies in nobody's way where it is moved to. */
const moveRows = (services: () => readonly Service[]): readonly CommandRow[] =>
  ['sudo', 'mv'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi)) return null;
      const [, from = '', to = ''] = MOVE.exec(textOf(words)) ?? [];
      const isAside = isStray(from, []) && isStray(to, []) && (to === asideOf(from) || from === asideOf(to));
      if (!isAside) return null;
      const influence = { touches: nodesOn(services(), host), takesAway: [] };
      return { kind: 'mutate', influence, reversible: true, restorative: false };
    },
  }));

const MOVE = /^(?:sudo -n )?mv -n (\S+) (\S+)$/;

/** systemd reads anew how its units are to be run, which touches no process. */
const reloadRows: readonly CommandRow[] = ['sudo', 'systemctl'].map((program) => ({
  program,
  classify({ words }) {
    if (textOf(words).replace(/^sudo -n /, '') !== RELOAD) return null;
    return { kind: 'mutate', influence: { touches: [], takesAway: [] }, reversible: true, restorative: false };
  },
}));

/**
 * What it does to the nodes of a host that one rule of its packet filter which loses packets is deleted, or put back. Anything else of
 * `iptables` is left to the rows behind.
 */
const filterRows = (services: () => readonly Service[]): readonly CommandRow[] =>
  ['sudo', 'iptables'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi)) return null;
      const [head, verb] = CHANGE.exec(textOf(words)) ?? [];
      const rule = words.slice(head?.trimEnd().split(' ').length).map(({ text }) => text);
      if (verb === undefined || !isDropOrQueueRule(rule)) return null;
      const nodes = nodesOn(services(), host);
      const isDeleted = verb === '-D';
      return {
        kind: 'mutate',
        influence: { touches: nodes, takesAway: isDeleted ? [] : nodes },
        reversible: true,
        restorative: isDeleted,
      };
    },
  }));

const CHANGE = /^(?:sudo -n )?iptables -w -t \w+ (-D|-I) \w[\w.-]* (?:\d+ )?(?=[-!])/;
const TARGET_OPTIONS = /^(?: --(?:reject-with|queue-num|queue-balance) [\w:-]+| --queue-(?:bypass|cpu-fanout))*$/;

/** `--modprobe` and its abbreviations would run a program, so a rule that has one is not a plain rule. */
function isDropOrQueueRule(words: readonly string[]): boolean {
  const name = readIptablesMatches(words).target?.name ?? '';
  const options = words.slice(words.lastIndexOf(name) + 1).map((word) => ` ${word}`);
  const isPlain = words.every((word, at) => words[at - 1] === '--comment' || /^(?!-M|--modp)[\w./:,!=+-]+$/.test(word));
  return ['DROP', 'REJECT', 'NFQUEUE'].includes(name) && isPlain && TARGET_OPTIONS.test(options.join(''));
}

/** One rule of nftables, deleted or put back. A handle does not tell whether its rule drops or lets in, so both may cut a host off. */
const nftRows = (services: () => readonly Service[]): readonly CommandRow[] =>
  ['sudo', 'nft'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi) || !isNftChange(textOf(words))) return null;
      const nodes = nodesOn(services(), host);
      return { kind: 'mutate', influence: { touches: nodes, takesAway: nodes }, reversible: true, restorative: false };
    },
  }));

const NFT_DELETE = /^(?:sudo -n )?nft delete rule(?: \w[\w.-]*){3} handle \d+$/;
const NFT_ADD = /^(?:sudo -n )?nft (?:add|insert) rule(?: \w[\w.-]*){3} (?!(?:.* )?-)(.*)$/;

const isNftChange = (command: string): boolean =>
  NFT_DELETE.test(command) || SAFE_NFT_RULE.test(NFT_ADD.exec(command)?.[1] ?? '');

const textOf = (words: readonly Word[]): string => words.map(({ text }) => text).join(' ');
