import type { NetworkTable } from '../../domain/changes/change.js';
import { joinWords, quote } from '../../util/quote.js';

/** How the entries of each network table are written, what they do, and how a person adds or deletes one. */

export const isAcceptRule = (entry: string): boolean =>
  /(?:-j ACCEPT|\baccept)(?: comment "[^"]*")?$/.test(entry.trim());

/** A routing rule, a route to a specific network, or a member of a firewall set may either block or carry traffic. */
export function getEntryRole(table: NetworkTable, entry: string): 'blocks' | 'carries' | 'either' {
  switch (table) {
    case 'iptables':
    case 'nftables':
      return isAcceptRule(entry) ? 'carries' : 'blocks';
    case 'route':
    case 'routing-rule':
      if (/\b(blackhole|unreachable|prohibit)\b/.test(entry)) return 'blocks';
      return /^default\b|\bproto kernel\b|\bfrom all lookup (main|local)\b/.test(entry) ? 'carries' : 'either';
    case 'ipset':
    case 'nft-set':
      return 'either';
    case 'address':
      return 'carries';
    case 'neighbour':
    case 'qdisc':
      return 'blocks';
  }
}

const WORDS = String.raw`(?: +\w[\w./:%@-]*)`;
const NAME = String.raw`\w[\w.-]*`;
/**
 * Matches one allowed iptables argument. `--modprobe`, its abbreviations and `-M` are excluded, because they would run
 * a program.
 */
const IPTABLES_WORD = String.raw`!|-[sdpiomjgf]|--(?!mod?\b|modp|ta)[a-z][\w-]*|\w[\w./:,+-]*|--(?:comment|log-prefix) "[^"\\]*"`;

/** No format allows a second command, or an option that controls the tool instead of describing the entry. */
export const ENTRY_FORMATS: Readonly<Record<NetworkTable, { readonly pattern: RegExp; readonly example: string }>> = {
  route: { pattern: /^[\w:][\w./:]*(?: +[\w:][\w./:@-]*)*$/, example: '10.0.2.0/24 via 10.0.1.1 dev eth0' },
  'routing-rule': { pattern: /^\d+:(?: +[\w:][\w./:-]*)+$/, example: '100: from all to 10.0.2.4 lookup 7' },
  address: { pattern: new RegExp(String.raw`^[\da-f.:]+/\d+ dev ${NAME}$`), example: '10.0.1.4/24 dev eth0' },
  neighbour: {
    pattern: new RegExp(String.raw`^[\da-f.:]+ dev ${NAME} lladdr [\da-f:]+$`),
    example: '10.0.1.5 dev eth0 lladdr 02:00:00:00:00:01',
  },
  qdisc: {
    pattern: new RegExp(`^dev ${NAME} root (?:tbf|netem|[pb]fifo)${WORDS}*$`),
    example: 'dev eth0 root tbf|netem|pfifo|bfifo OPTIONS',
  },
  iptables: {
    pattern: new RegExp(`^-t [a-z]+ (?:-P [A-Z]+ DROP|-A ${NAME}(?: (?:${IPTABLES_WORD}))+)$`),
    example: '-t filter -A INPUT -p tcp -m tcp --dport 22 -j ACCEPT',
  },
  nftables: {
    pattern: new RegExp(String.raw`^[a-z6]+ ${NAME} ${NAME} (?:[\w .,:/@{}!=<>&|*()-]|"[^"\\]*")+$`),
    example: 'inet filter input tcp dport 22 accept',
  },
  ipset: { pattern: /^\w[\w.:-]* [\w:][\w.:/,-]*$/, example: 'f2b-sshd 10.0.1.5' },
  'nft-set': {
    pattern: new RegExp(String.raw`^[a-z6]+ ${NAME} ${NAME} [\w:][\w.:/-]*(?: \. [\w:][\w.:/-]*)*$`),
    example: 'inet f2b-table addr-set-sshd 10.0.1.5',
  },
};

/** An entry is a plan's own text, so each of its words is quoted. */
const withEntry = (command: string, entry: string): string =>
  `${command} ${joinWords(...(entry.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replace(/^"(.*)"$/, '$1')))}`;

const useTool = (tool: string) => (entry: string, isAdded: boolean) => [
  withEntry(`${tool} ${isAdded ? 'add' : 'del'}`, entry),
];

export const NETWORK_COMMANDS: Readonly<Record<NetworkTable, (entry: string, isAdded: boolean) => readonly string[]>> =
  {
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
