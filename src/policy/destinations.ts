import { parseCommand } from './classify.js';
import { isLoopback } from './inventory.js';
import type { FlatArgv } from './shell/walk.js';
import { getProgramName } from './shell/wrappers.js';

/** In other programs, such as `chown` and `shutdown`, `-h` takes no host. */
const CLIENT = /^(mysql|maria|psql|pg|mongo|clickhouse|(vacuum|reindex|cluster|create|drop)(db|user)$)|-cli$/;
const ENGINE = /^(systemctl|docker|podman)$/;
const PRINTS_TEXT = /^(echo|printf|sed|grep|logger|sudo)$/;
const HOST_OPTION = /^--(host(name)?|endpoints?|(bootstrap-)?server)(?:=(?<value>.*))?$/;
const HOST_VARIABLE = /\b(?:PGHOST(?:ADDR)?|(?:MYSQL|MARIADB|DOCKER)_HOST|ETCDCTL_ENDPOINTS)=["']?([^\s"';]+)/g;

/** Lists the other machines that a command line's options and URLs say it connects to. A variable is left as written. */
export function listDestinations(command: string, isRelevant: (argv: FlatArgv) => boolean): string[] {
  const addresses = [
    ...parseCommand(command).commands.flatMap((argv) => argv.host ?? (isRelevant(argv) ? listAddresses(argv) : [])),
    ...[...command.matchAll(HOST_VARIABLE)].flatMap(([, value]) => value ?? []),
  ];
  const hosts = addresses.flatMap((list) => list.split(',')).map(getAddressHost);
  return [...new Set(hosts)].filter((host) => host !== '' && !isLoopback(host));
}

function listAddresses({ words }: FlatArgv): string[] {
  const program = getProgramName(words);
  if (PRINTS_TEXT.test(program)) return [];
  const isClient = CLIENT.test(program);
  return words.flatMap(({ text }, at) => {
    const option = ENGINE.test(program)
      ? /^(-H|--host\b)=?(?<value>.*)$/.exec(text)
      : (HOST_OPTION.exec(text) ?? (isClient ? /^-[ABNXfqstvw]*h=?(?<value>.*)$/.exec(text) : null));
    if (option) return option.groups?.value || (words[at + 1]?.text ?? []);
    const inConnectionString = isClient ? /^(?:[\w-]+=\S* +)*host(?:addr)?=(\S+)/.exec(text)?.[1] : undefined;
    return inConnectionString ?? /^(?:--[\w-]+=)?([\w+]+:\/\/[^/?]*)/.exec(text)?.[1] ?? [];
  });
}

/** Takes a URL or `user@host:port`. The result is empty for the path of a socket. */
export const getAddressHost = (address: string): string =>
  address
    .replace(/^[\w+]+:\/\//, '')
    .replace(/\/.*/, '')
    .replace(/^.*@/, '')
    .replace(/^\[(.*)\].*$|^([^:]*):[^:]*$/, '$1$2');

const normalise = (host: string): string => host.toLowerCase().replace(/\.$/, '');

/**
 * Finds the machines that a word may stand for, with more or less of their domain. An exact match rules out the others.
 *
 * @param machines - Pairs of a host's name and its machine's address.
 */
export function matchMachines(word: string, machines: readonly (readonly [string, string])[]): string[] {
  const given = normalise(word);
  const find = (fits: (known: string) => boolean) =>
    machines.flatMap(([name, machine]) => ([name, getAddressHost(machine)].map(normalise).some(fits) ? machine : []));
  const exact = find((known) => known === given);
  if (exact.length > 0 || !/[a-z]/.test(given)) return exact;
  return find((known) => known.startsWith(`${given}.`) || given.startsWith(`${known}.`));
}
