import { getAddressHost, matchMachines } from '../src/policy/destinations.js';
import { isKnownHost, isLoopback } from '../src/policy/inventory.js';
import { type Contact, type HostSurvey, readInTime } from './residents.js';

/** Lists the configured hosts that these words may name, also as the value of an option, as in `-hdb-2`. */
export function resolveHosts({ own, subjectContexts }: HostSurvey, words: readonly string[]): string[] {
  const machines = [own, ...subjectContexts.values()].flatMap(({ physicalMachines = [] }) => [...physicalMachines]);
  const hosts = [...new Set(words.map((word) => word.replace(/^-[a-z]/i, '')))]
    .filter((word) => !isLoopback(word))
    .flatMap((word) => (own.physicalMachines?.has(word) ? word : matchMachines(word, machines)));
  return [...new Set(hosts)];
}

/** An address that Medic cannot place, such as a floating one or a variable, could be that of any service. */
export async function traceUnplaced(survey: HostSurvey, destinations: readonly string[]): Promise<Contact[]> {
  const { own, subjectContexts, signal } = survey;
  const inventory = { endpoints: own.endpoints(), hosts: own.configuredHosts };
  const unplaced = destinations.filter((one) => !isKnownHost(one, inventory) && !resolveHosts(survey, [one]).length);
  const [first] = unplaced;
  if (first === undefined) return [];
  const lists = [...subjectContexts.values()].map(async (service): Promise<Contact[]> => {
    const nodes = await readInTime(survey, service.listNodes?.(signal));
    if (!nodes?.length) return [{ service, host: first, effect: 'touches' }];
    return nodes.map((node) => ({ service, node, host: node.host, effect: 'touches' }));
  });
  const everyone = (await Promise.all(lists)).flat();
  return unplaced
    .flatMap((host) => {
      const serving = everyone.filter(({ node }) => node?.addresses.map(getAddressHost).includes(host));
      return serving.length > 0 ? serving.map((one): Contact => ({ ...one, effect: 'may-stop' })) : everyone;
    })
    .filter(({ service }) => service.subject.name !== own.subject.name);
}
