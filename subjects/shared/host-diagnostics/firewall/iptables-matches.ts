import {
  ALWAYS,
  allOf,
  anyOf,
  type Match,
  matchAddress,
  matchDevice,
  matchMark,
  matchPort,
  matchProtocol,
  matchState,
  NEVER,
  not,
  UNKNOWN,
} from './packet.js';

export interface IptablesMatches {
  readonly matches: Match;
  readonly isRandom: boolean;
  /** The target of `-j` or `-g`, or `null` for a rule that only counts packets. */
  readonly target: { readonly name: string; readonly isGoto: boolean } | null;
}

/** If the rule uses a module or option that is not handled here, Medic cannot tell whether a packet matches. */
export function readIptablesMatches(words: readonly string[]): IptablesMatches {
  const matches: Match[] = [];
  let module = '';
  let isRandom = false;
  let target: IptablesMatches['target'] = null;
  for (let at = 0; at < words.length && target === null; at += 1) {
    const [word = '', value = '', second = ''] = words.slice(at, at + 3);
    const option = OPTIONS[`${module} ${word}`] ?? OPTIONS[word];
    if (word === '-j' || word === '-g') target = { name: value, isGoto: word === '-g' };
    else if (word === '-m') {
      module = value;
      isRandom ||= module === 'statistic';
      if (!MODULES.has(module)) matches.push(UNKNOWN);
      at += 1;
    } else if (option) {
      const isNegated = words[at - 1] === '!' && module !== 'statistic' && module !== 'comment';
      matches.push(isNegated ? not(option(value, second)) : option(value, second));
      at += word === '--tcp-flags' ? 2 : 1;
    } else if (word !== '!') matches.push(UNKNOWN);
  }
  return { matches: allOf(matches), isRandom, target };
}

const matchAnyItem = (list: string, match: (item: string) => Match): Match => anyOf(list.split(',').map(match));
const matchSourcePorts = (list: string) => matchAnyItem(list, (port) => matchPort('sourcePort', port));
const matchDestinationPorts = (list: string) => matchAnyItem(list, (port) => matchPort('destinationPort', port));

const OPTIONS: Readonly<Record<string, (value: string, second: string) => Match>> = {
  '-s': (value) => matchAddress('source', value),
  '-d': (value) => matchAddress('destination', value),
  '-p': matchProtocol,
  '-i': (value) => matchDevice('in', value, '+'),
  '-o': (value) => matchDevice('out', value, '+'),
  'tcp --sport': matchSourcePorts,
  'tcp --dport': matchDestinationPorts,
  'tcp --tcp-flags': matchFlags,
  'multiport --sports': matchSourcePorts,
  'multiport --dports': matchDestinationPorts,
  'multiport --ports': (list) => anyOf([matchSourcePorts(list), matchDestinationPorts(list)]),
  'iprange --src-range': (value) => matchAddress('source', value),
  'iprange --dst-range': (value) => matchAddress('destination', value),
  'conntrack --ctstate': (list) => matchAnyItem(list, matchState),
  'state --state': (list) => matchAnyItem(list, matchState),
  'addrtype --src-type': (list) => matchAnyItem(list, (type) => matchAddressType(type, 'out')),
  'addrtype --dst-type': (list) => matchAnyItem(list, (type) => matchAddressType(type, 'in')),
  'mark --mark': (value) => matchMark(value.split('/')[0] ?? ''),
  'comment --comment': () => ALWAYS,
  'statistic --mode': () => ALWAYS,
  'statistic --probability': () => ALWAYS,
  'statistic --every': () => ALWAYS,
  'statistic --packet': () => ALWAYS,
};

const MODULES = new Set(Object.keys(OPTIONS).map((key) => key.split(' ')[0]));

/**
 * Matches an `addrtype` test such as `LOCAL`. `localWhen` is the packet direction in which the tested address belongs
 * to this host: `in` for a destination address, `out` for a source address.
 */
function matchAddressType(type: string, localWhen: 'in' | 'out'): Match {
  if (type === 'MULTICAST' || type === 'BROADCAST') return NEVER;
  if (type !== 'LOCAL') return UNKNOWN;
  return ({ direction, device }) => direction === localWhen || (device === null ? null : device === 'lo');
}

/** Matches TCP flags. Data packets always carry ACK, and only some carry PSH. */
function matchFlags(maskList: string, setList: string): Match {
  const expand = (list: string) => (list === 'ALL' ? ['FIN', 'SYN', 'RST', 'PSH', 'ACK', 'URG'] : list.split(','));
  const wanted = expand(setList);
  return allOf(
    expand(maskList).map((flag): Match => {
      const isSet: Match = ({ stage }) => {
        if (flag === 'SYN') return stage !== 'data';
        if (flag === 'ACK') return stage !== 'syn';
        return stage === 'data' && flag === 'PSH' ? null : false;
      };
      return wanted.includes(flag) ? isSet : not(isSet);
    }),
  );
}
