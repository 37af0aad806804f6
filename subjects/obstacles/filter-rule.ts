/** A rule of a host's packet filter that loses packets. Plain data: pictures hold it. */
export interface FilterRule {
  /** `filter`, `raw`, `mangle`; of nftables with its family: `inet filter` */
  readonly table: string;
  /** `INPUT` */
  readonly chain: string;
  /** Its place in the chain, counted from 1. */
  readonly place: number;
  /** As `iptables` takes it: `-s 10.0.1.4/32 -j DROP`; or `nft`: `ip saddr 10.0.1.4 drop`. */
  readonly spec: string;
  /** That it has met since it stands; `null`: it does not count them. */
  readonly packets: number | null;
  /** It is one of nftables. `after`: the handle of the last rule before it that stays; `null`: there is none. */
  readonly nft?: { readonly handle: number; readonly after: number | null };
}

const RULE = /^\[(\d+):\d+\] -A (\S+) (.*)$/;
/** Words without quotes and signs of a shell: the rule becomes part of a command line as it stands. */
const PLAIN = /^[\w./:,!=+ -]+$/;
const LOSES = / ?-j (DROP|REJECT|NFQUEUE)\b/;

/** Those in what `iptables-save -c` printed; `null`: it printed nothing of that kind. */
export function lossyRulesIn(output: string): readonly FilterRule[] | null {
  if (!/^COMMIT$/m.test(output)) return null;
  const places = new Map<string, number>();
  let table = '';
  return output.split('\n').flatMap((line) => {
    if (line.startsWith('*')) table = line.slice(1).trim();
    const [, packets = '', chain = '', spec = ''] = RULE.exec(line) ?? [];
    if (chain === '') return [];
    const place = (places.get(`${table} ${chain}`) ?? 0) + 1;
    places.set(`${table} ${chain}`, place);
    if (!LOSES.test(spec) || !PLAIN.test(spec)) return [];
    return [{ table, chain, place, spec: spec.trim(), packets: Number(packets) }];
  });
}

/** Deletes exactly this one: the first of its chain that says the same. To be run as root. */
export const deletionOf = ({ table, chain, spec, nft }: FilterRule): string =>
  nft ? `nft delete rule ${table} ${chain} handle ${nft.handle}` : `iptables -w -t ${table} -D ${chain} ${spec}`;

/** Puts it back where it stood. To be run as root. */
export function insertionOf({ table, chain, place, spec, nft }: FilterRule): string {
  if (!nft) return `iptables -w -t ${table} -I ${chain} ${place} ${spec}`;
  return nft.after === null
    ? `nft insert rule ${table} ${chain} ${spec}`
    : `nft add rule ${table} ${chain} position ${nft.after} ${spec}`;
}

/** `INPUT -s 10.0.1.4/32 -j DROP`; the table only where it is not the usual one. */
export const ruleWords = ({ table, chain, spec }: Pick<FilterRule, 'table' | 'chain' | 'spec'>): string =>
  `${table === 'filter' ? '' : `${table} `}${chain} ${spec}`;
