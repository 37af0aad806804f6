import pLimit from 'p-limit';
import { MedicError } from '../../src/domain/errors.js';
import { listHostGrants } from '../../src/host/access.js';
import { listGrantedHosts } from '../config/grants.js';
import { DEFAULT_CONFIG_FILE, loadMedicConfig } from '../config/medic.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { accessFindings } from './doctor/access.js';
import { describeRights, listAlertHosts, listRepairRights } from './doctor/repairs.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

const LOGINS_AT_ONCE = 4;

/** Implements `medic policy repairs`. It asks sudo on the services' hosts, and on a host that is named. */
export async function showRepairRights(
  name: string | undefined,
  options: Pick<CliOptions, 'config' | 'json'> & { readonly offline?: boolean },
  screen: Screen,
): Promise<number> {
  const config = await loadMedicConfig(resolveConfigFile(options.config ?? DEFAULT_CONFIG_FILE));
  const isWanted = (one: { readonly name: string }) => name === undefined || one.name === name;
  const logins = [
    ...config.subjects.filter(isWanted).map((subject) => ({ name: subject.name, hosts: listGrantedHosts(subject) })),
    ...listAlertHosts(config).flatMap(({ name: own, host }) =>
      own === name ? { name, hosts: [{ ...host, grants: listHostGrants(host) }] } : [],
    ),
  ];
  const tested = await pLimit(LOGINS_AT_ONCE).map(options.offline ? [] : logins, (one) =>
    accessFindings(one, process.env),
  );
  const rights = (await listRepairRights(config, tested.flat())).filter(isWanted);
  if (rights.length === 0)
    throw new MedicError(
      'MEDIC_SUBJECT_UNKNOWN',
      `medic.yaml has no service${name === undefined ? '' : ` named ${name}`}`,
      name === undefined ? 'Add yours with `medic init`.' : 'Leave the name out to list them all.',
    );
  if (options.json) printJson(screen, 'repairs', rights);
  else
    printTable(screen, {
      heads: ['SERVICE', 'MAY REPAIR', 'DETAILS'],
      rows: rights.map((one) => [one.name, one.answer, describeRights(one)]),
    });
  return EXIT.ok;
}
