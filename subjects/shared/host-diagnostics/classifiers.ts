import type { CommandClassifier, Word } from '../../../src/policy/classifier.js';
import type { Service } from '../processes/manager.js';
import { readIptablesMatches } from './firewall/iptables-matches.js';
import { SAFE_NFT_RULE } from './firewall/nftables.js';
import { DAEMON_RELOAD_COMMAND } from './setting.js';
import { getHoldingPath, isStrayFile } from './volume.js';

/**
 * Classifiers for the commands that repair host faults, and for the commands that roll those repairs back. Other uses
 * of the same programs fall through to later classifiers.
 */
export const buildHostFaultClassifiers = (services: () => readonly Service[]): readonly CommandClassifier[] => [
  ...buildIptablesClassifiers(services),
  ...buildNftClassifiers(services),
  ...buildQueueClassifiers(services),
  ...buildMoveClassifiers(services),
  ...RELOAD_CLASSIFIERS,
];

const listNodesOnHost = (services: readonly Service[], host: string | null): readonly string[] =>
  services.filter((service) => host === null || service.host === host).map(({ node }) => node);

/** Classifies deleting or restoring a `tc` qdisc that slows a host down. */
const buildQueueClassifiers = (services: () => readonly Service[]): readonly CommandClassifier[] =>
  ['sudo', 'tc'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi)) return null;
      const [, verb] = QDISC_COMMAND.exec(joinWords(words)) ?? [];
      if (verb === undefined) return null;
      const influence = { touches: listNodesOnHost(services(), host), takesAway: [] };
      return { kind: 'mutate', influence, reversible: true, restorative: verb === 'del' };
    },
  }));

const QDISC_COMMAND = /^(?:sudo -n )?tc qdisc (del|add) dev [\w.-]+ root(?: (?:tbf|netem) [\w.%: -]+)?$/;

/**
 * Classifies `mv` commands that free disk space by moving a file to `HOLDING_DIR`, or that move it back. Files that
 * look like a service's data are excluded.
 */
const buildMoveClassifiers = (services: () => readonly Service[]): readonly CommandClassifier[] =>
  ['sudo', 'mv'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi)) return null;
      const [, from = '', to = ''] = MOVE_COMMAND.exec(joinWords(words)) ?? [];
      const isAside =
        isStrayFile(from, []) && isStrayFile(to, []) && (to === getHoldingPath(from) || from === getHoldingPath(to));
      if (!isAside) return null;
      const influence = { touches: listNodesOnHost(services(), host), takesAway: [] };
      return { kind: 'mutate', influence, reversible: true, restorative: false };
    },
  }));

const MOVE_COMMAND = /^(?:sudo -n )?mv -n (\S+) (\S+)$/;

/** Classifies `systemctl daemon-reload`, which rereads unit files without affecting any process. */
const RELOAD_CLASSIFIERS: readonly CommandClassifier[] = ['sudo', 'systemctl'].map((program) => ({
  program,
  classify({ words }) {
    if (joinWords(words).replace(/^sudo -n /, '') !== DAEMON_RELOAD_COMMAND) return null;
    return { kind: 'mutate', influence: { touches: [], takesAway: [] }, reversible: true, restorative: false };
  },
}));

/**
 * Classifies commands that delete or restore one iptables rule that drops or queues packets, according to their effect
 * on the host's nodes. Other uses of `iptables` fall through to later classifiers.
 */
const buildIptablesClassifiers = (services: () => readonly Service[]): readonly CommandClassifier[] =>
  ['sudo', 'iptables'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi)) return null;
      const [head, verb] = IPTABLES_CHANGE.exec(joinWords(words)) ?? [];
      const rule = words.slice(head?.trimEnd().split(' ').length).map(({ text }) => text);
      if (verb === undefined || !isDropOrQueueRule(rule)) return null;
      const nodes = listNodesOnHost(services(), host);
      const isDeleted = verb === '-D';
      return {
        kind: 'mutate',
        influence: { touches: nodes, takesAway: isDeleted ? [] : nodes },
        reversible: true,
        restorative: isDeleted,
      };
    },
  }));

const IPTABLES_CHANGE = /^(?:sudo -n )?iptables -w -t \w+ (-D|-I) \w[\w.-]* (?:\d+ )?(?=[-!])/;
const TARGET_OPTIONS = /^(?: --(?:reject-with|queue-num|queue-balance) [\w:-]+| --queue-(?:bypass|cpu-fanout))*$/;

/**
 * Checks whether iptables arguments form a plain rule that drops, rejects or queues packets. `--modprobe` and its
 * abbreviations are not allowed, because they would run a program.
 */
function isDropOrQueueRule(words: readonly string[]): boolean {
  const name = readIptablesMatches(words).target?.name ?? '';
  const options = words.slice(words.lastIndexOf(name) + 1).map((word) => ` ${word}`);
  const isPlain = words.every((word, at) => words[at - 1] === '--comment' || /^(?!-M|--modp)[\w./:,!=+-]+$/.test(word));
  return ['DROP', 'REJECT', 'NFQUEUE'].includes(name) && isPlain && TARGET_OPTIONS.test(options.join(''));
}

/**
 * Classifies deleting or restoring one nftables rule. A rule's handle (its numeric ID) does not show whether it drops
 * or accepts packets, so either change may cut a host off.
 */
const buildNftClassifiers = (services: () => readonly Service[]): readonly CommandClassifier[] =>
  ['sudo', 'nft'].map((program) => ({
    program,
    classify({ words }, host) {
      if (words.some(({ dynamic, multi }) => dynamic || multi) || !isNftChange(joinWords(words))) return null;
      const nodes = listNodesOnHost(services(), host);
      return { kind: 'mutate', influence: { touches: nodes, takesAway: nodes }, reversible: true, restorative: false };
    },
  }));

const NFT_DELETE = /^(?:sudo -n )?nft delete rule(?: \w[\w.-]*){3} handle \d+$/;
const NFT_ADD = /^(?:sudo -n )?nft (?:add|insert) rule(?: \w[\w.-]*){3} (?!(?:.* )?-)(.*)$/;

const isNftChange = (command: string): boolean =>
  NFT_DELETE.test(command) || SAFE_NFT_RULE.test(NFT_ADD.exec(command)?.[1] ?? '');

const joinWords = (words: readonly Word[]): string => words.map(({ text }) => text).join(' ');
