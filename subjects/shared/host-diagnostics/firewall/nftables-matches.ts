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
import type { Verdict } from './ruleset.js';

export interface NftStatement {
  readonly matches: Match;
  readonly isRandom: boolean;
  readonly verdict: Verdict;
}

/**
 * Parses one nftables rule. A verdict map produces one statement for each of its entries. Expressions are read from
 * left to right. If Medic does not recognise an expression, it cannot tell whether a packet matches the rest of the
 * rule.
 */
export function readNftRule(spec: string): readonly NftStatement[] {
  const [, head, entries] = /^(.*) vmap \{ (.*) \}/.exec(spec.replace(COMMENT, '')) ?? [];
  if (head === undefined || entries === undefined) return [readStatement(spec)];
  return entries.split(', ').map((entry) => readStatement(`${head} ${entry.replace(' : ', ' ')}`));
}

const COMMENT = / ?comment "[^"]*"$/;
const NO_EFFECT = /^(?:counter(?: name \S+)?|log(?: (?:prefix "[^"]*"|(?:level|group|flags|snaplen) \S+))*)(?: |$)/;
const RANDOM = /^numgen (?:random|inc) mod \d+ (?:[<>!]=? )?[\d-]+(?: |$)/;
const EXPRESSION = /^((?:meta |ip |tcp |th |ct )?\w+) (!= )?(\{ [^}]* \}|"[^"]*"|[^\s.&]\S*)(?: (?![.&|/] )|$)/;
/** A rule with one of these protocols never applies to the TCP over IPv4 packets that Medic traces. */
const OTHER_PROTOCOL = /^(?:ip6|udp|udplite|icmp|icmpv6|igmp|sctp|dccp|esp|ah) /;

function readStatement(spec: string): NftStatement {
  const matches: Match[] = [];
  let isRandom = false;
  let rest = spec.replace(COMMENT, '');
  for (;;) {
    const [expression, key = '', negation, value = ''] = EXPRESSION.exec(rest) ?? [];
    const match = value === 'set' || value === 'vmap' ? undefined : KEYS[key.replace(/^meta /, '')];
    const skipped = NO_EFFECT.exec(rest)?.[0] ?? RANDOM.exec(rest)?.[0];
    isRandom ||= RANDOM.test(rest);
    if (skipped !== undefined) rest = rest.slice(skipped.length);
    else if (expression !== undefined && match) {
      const any = anyOf(splitValues(value).map((item) => (item.startsWith('@') ? UNKNOWN : match(item))));
      matches.push(negation ? not(any) : any);
      rest = rest.slice(expression.length);
    } else break;
  }
  const { verdict, isWhole } = readVerdict(rest.replace(/"[^"]*"/g, '""'));
  if (!isWhole) matches.push(OTHER_PROTOCOL.test(rest) ? NEVER : UNKNOWN);
  return { matches: allOf(matches), isRandom, verdict };
}

const splitValues = (value: string): readonly string[] =>
  value
    .replace(/^\{ | \}$/g, '')
    .split(/, ?/)
    .map((item) => item.replace(/^"|"$/g, ''));

const KEYS: Readonly<Record<string, (value: string) => Match>> = {
  'ip saddr': (value) => matchAddress('source', value),
  'ip daddr': (value) => matchAddress('destination', value),
  'ip protocol': matchProtocol,
  l4proto: matchProtocol,
  nfproto: (value) => (value === 'ipv4' ? ALWAYS : NEVER),
  'tcp sport': (value) => matchPort('sourcePort', value),
  'tcp dport': (value) => matchPort('destinationPort', value),
  'th sport': (value) => matchPort('sourcePort', value),
  'th dport': (value) => matchPort('destinationPort', value),
  iif: (value) => matchDevice('in', value, '*'),
  iifname: (value) => matchDevice('in', value, '*'),
  oif: (value) => matchDevice('out', value, '*'),
  oifname: (value) => matchDevice('out', value, '*'),
  'ct state': matchState,
  'ct status': (value) => (value === 'dnat' || value === 'snat' ? NEVER : UNKNOWN),
  mark: matchMark,
};

const VERDICT = /(?:^| )(?:(accept|drop|return|continue)|(reject)(?: with [\w -]+)?|(jump|goto) ([^\s{}]+))$/;
/** Statements that rewrite or handle a packet in a way that Medic does not model. */
const OPAQUE =
  /(?:^| )(?:[sd]nat (?:ip6? )?to|masquerade|redirect|tproxy|notrack|synproxy|fwd|vmap|jump \{|goto \{|xt target|(?:addr|port) set)(?: |$)/;

/** `isWhole` is true if the text contains nothing but the verdict. */
function readVerdict(text: string): { readonly verdict: Verdict; readonly isWhole: boolean } {
  if (OPAQUE.test(text)) return { verdict: { kind: 'opaque' }, isWhole: false };
  if (/(?:^| )queue(?: |$)/.test(text)) return { verdict: { kind: 'queue' }, isWhole: text.startsWith('queue') };
  if (/mark set /.test(text) && !VERDICT.test(text)) return { verdict: { kind: 'mark' }, isWhole: false };
  if (/mark set /.test(text)) return { verdict: { kind: 'opaque' }, isWhole: false };
  const [whole, plain, reject, jump, chain = ''] = VERDICT.exec(text) ?? [];
  const isWhole = (whole ?? '') === text;
  if (jump === 'jump' || jump === 'goto') return { verdict: { kind: jump, chain }, isWhole };
  if (reject) return { verdict: { kind: 'reject' }, isWhole };
  const kind = plain === 'accept' || plain === 'drop' || plain === 'return' ? plain : 'continue';
  return { verdict: { kind }, isWhole };
}
