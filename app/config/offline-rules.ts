import { MedicError } from '../../src/domain/errors.js';
import type { Rules } from '../../src/policy/classify.js';
import { SUBJECT_TYPES, typeNamed } from '../../subjects/registry.js';
import { ownPathsOf } from '../instance/own-paths.js';
import { keptIn } from '../worker/subject-memory.js';
import { knownNames } from './known-names.js';
import { loadMedic } from './medic.js';

/** By what a command on a host is classified, and where that is. */
export interface OfflineRules {
  readonly host: string;
  readonly rules: Rules;
}

export interface Where {
  readonly home: string;
  /** `null`: there is no medic.yaml. */
  readonly config: string | null;
}

/**
 * The rules for each host, as a worker would have them, without asking anybody: of its subject those members are known that
 * medic.yaml names, or that were found before. Without a host it is the first one of the first subject; without a subject, the lab.
 */
export async function offlineRules({ home, config }: Where): Promise<(host: string | undefined) => OfflineRules> {
  const { subjects } = await loadMedic(config, await knownNames());
  const known = await Promise.all(
    subjects.map(async (of) => ({
      hosts: of.hosts.flatMap(({ name, address }) => [name, address]),
      rules: await typeNamed(of.type).rules(of, keptIn(home, `subjects/${of.name}.json`)),
    })),
  );
  const self = { paths: ownPathsOf(home, config), endpoints: [], programs: ['medic', 'temporal', 'labd'], pids: [] };
  const lab = await SUBJECT_TYPES[0].knowledge();
  return (host) => {
    const found = host === undefined ? known[0] : known.find(({ hosts }) => hosts.includes(host));
    if (found) return { host: host ?? found.hosts[0] ?? 'hosts', rules: { ...found.rules, hosts: found.hosts, self } };
    if (host !== undefined && host !== 'lab')
      throw unknownHost(
        host,
        known.flatMap(({ hosts }) => hosts),
      );
    return { host: 'lab', rules: { commandRows: lab.commandRows, httpRows: lab.httpRows, endpoints: {}, self } };
  };
}

const unknownHost = (host: string, hosts: readonly string[]): MedicError =>
  new MedicError('MEDIC_USAGE', `there is no host ${host}: known are ${['lab', ...new Set(hosts)].join(', ')}`);
