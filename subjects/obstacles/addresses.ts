/** Which way, and which addresses a rule is about; `null`: it names none, so it is about all. */
export interface Aimed {
  readonly way: 'from' | 'to';
  readonly holds: ((address: string) => boolean) | null;
}

/** By the words of a rule, `-s 10.0.1.4/32`, `--src-range 10.0.1.4-10.0.1.9` or `ip saddr 10.0.1.4`; its chain says the way where they do not. */
export function aimOf({ chain, spec }: { readonly chain: string; readonly spec: string }): Aimed {
  const [, not, option = '', unequal, value = ''] =
    /(! )?(-s|-d|--src-range|--dst-range|ip [sd]addr) (!= )?(\S+)/.exec(spec) ?? [];
  if (option === '') return { way: chain === 'INPUT' || chain === 'PREROUTING' ? 'from' : 'to', holds: null };
  const within = value.includes('-') ? inRange(value) : inNetwork(value);
  const holds = not || unequal ? (address: string) => !within(address) : within;
  return { way: /^(-s|--src|ip s)/.test(option) ? 'from' : 'to', holds };
}

function inRange(range: string): (address: string) => boolean {
  const [first = '', last = first] = range.split('-');
  return (address) => isIPv4(address) && numberOf(address) >= numberOf(first) && numberOf(address) <= numberOf(last);
}

function inNetwork(network: string): (address: string) => boolean {
  const [base = '', bits = '32'] = network.split('/');
  const size = 2 ** (32 - Number(bits));
  return (address) =>
    isIPv4(address) && isIPv4(base) && Math.floor(numberOf(address) / size) === Math.floor(numberOf(base) / size);
}

const numberOf = (address: string): number => address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

const isIPv4 = (text: string): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(text);
