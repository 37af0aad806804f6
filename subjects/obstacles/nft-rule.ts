import type { FilterRule } from './filter-rule.js';

/** Where distributions put it. */
export const NFT = '/usr/sbin/nft';
export const LIST_NFT = 'nft -a list ruleset';

const TABLE = /^table (\w+ [\w.-]+) \{.*\n([\s\S]*?)^\}/gm;
const CHAIN = /^\tchain ([\w.-]+) \{.*\n([\s\S]*?)^\t\}/gm;
const RULE = /^\t\t(.*) # handle (\d+)$/gm;
const COUNTER = /counter packets (\d+) bytes \d+/;
/** In words without signs of a shell: the rule becomes part of a command line. */
const LOSES = /^(?:[\w./:,!= -]+ )?(?:drop|reject(?: with [\w -]+)?)$/;
const OF_ADDRESS_ALONE = /^ip [sd]addr [\d./-]+ (drop|reject)/;
const ON_THE_WAY = /^\t\ttype filter hook (input|output|prerouting|postrouting) /m;

/**
 * Rules that lose packets, in the answer to `LIST_NFT`.
 *
 * @param saved - what `iptables-save` printed: its chains may be those of nftables under another name, and are left to it
 */
export function lossyNftRulesIn(output: string, saved = ''): readonly FilterRule[] {
  const isSaved = (table: string, chain: string) =>
    table.startsWith('ip ') && saved.includes(`*${table.slice('ip '.length)}\n`) && saved.includes(`\n:${chain} `);
  return [...output.matchAll(TABLE)].flatMap(([, table = '', chains = '']) =>
    /^\tflags .*dormant/m.test(chains)
      ? []
      : [...chains.matchAll(CHAIN)].flatMap(([, chain = '', body = '']) =>
          isSaved(table, chain) ? [] : lossyIn(body, { table, chain }),
        ),
  );
}

/** Most rules count nothing. Such a one is told only where every packet of its address comes to it. */
function lossyIn(body: string, where: Pick<FilterRule, 'table' | 'chain'>): FilterRule[] {
  const found: FilterRule[] = [];
  let isReached = ON_THE_WAY.test(body);
  let after: number | null = null;
  for (const [at, [, text = '', handle]] of [...body.matchAll(RULE)].entries()) {
    const counted = COUNTER.exec(text)?.[1];
    const spec = text.replace(COUNTER, 'counter');
    if (LOSES.test(spec) && (counted !== undefined || (isReached && OF_ADDRESS_ALONE.test(spec)))) {
      const packets = counted === undefined ? null : Number(counted);
      found.push({ ...where, place: at + 1, spec, packets, nft: { handle: Number(handle), after } });
      continue;
    }
    after = Number(handle);
    isReached &&= !/\b(accept|return|jump|goto|vmap|queue)\b/.test(spec);
  }
  return found;
}
