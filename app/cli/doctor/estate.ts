import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import { listHostGrants } from '../../../src/host/access.js';
import { groupBy } from '../../../src/util/group-by.js';
import { getMachineAddress } from '../../config/hosts.js';
import { describeEstate, watchesEstate } from '../../config/implicit-subjects.js';
import type { MedicConfig } from '../../config/medic.js';
import { type AlertSource, describeGaps, fetchAlerts, listAlertSources } from '../../intake/list-alerts.js';
import { accessFindings } from './access.js';
import type { CheckScope } from './secrets.js';
import { hostFindings, toolFindings } from './subjects.js';

const NAME = 'alerts';
const MAX_TESTED_HOSTS = 10;

/** Checks what only the alerts without a service use. Of a large inventory, it tests hosts from different groups. */
export async function estateFindings(config: MedicConfig, reach: CheckScope): Promise<Finding[]> {
  const { subjects, pollsAlerts, intake } = config;
  const hasAlerts = pollsAlerts || intake !== undefined;
  if (!watchesEstate(config) || (subjects.length > 0 && !hasAlerts)) return [];
  const seen = describeEstate(config);
  const summary: Finding[] = seen ? [{ ...ok(NAME, seen), ...(!hasAlerts && { state: 'absent' }) }] : [];
  if (reach === 'files') return summary;
  const used = new Set(subjects.flatMap(({ hosts }) => hosts.map(getMachineAddress)));
  const unused = config.hosts.filter((host) => !used.has(getMachineAddress(host)));
  const firsts = [...groupBy(unused, ({ groups }) => groups.join()).values()].flatMap((same) => same.slice(0, 1));
  const hosts = [...new Set([...firsts, ...unused])].slice(0, MAX_TESTED_HOSTS);
  const { env } = process;
  const found = await Promise.all([
    subjects.length === 0 ? toolFindings({ name: NAME, tools: config.tools }) : [],
    ...(pollsAlerts ? listAlertSources(config).map(sourceFindings) : []),
    hostFindings({ name: NAME, hosts }, { path: env.PATH || '/usr/bin:/bin', env }),
    accessFindings({ name: NAME, hosts: hosts.map((host) => ({ ...host, grants: listHostGrants(host) })) }, env),
  ]);
  const untested = unused.length - hosts.length;
  const rest: Finding = { check: `${NAME} hosts`, state: 'absent', seen: `${untested} more were not tested` };
  return [...summary, ...found.flat(), ...(untested > 0 ? [rest] : [])];
}

/** A server that answers queries may still be unable to say which alerts are firing. */
async function sourceFindings(source: AlertSource): Promise<Finding[]> {
  const check = `${NAME} source`;
  const list = await fetchAlerts(source, process.env);
  if (!list.ok) return [fix(check, `cannot read the alerts at ${source.tool.url}: ${list.why}`)];
  return [
    ...describeGaps(source.tool.url, list.value.gaps).map((why) => fix(check, why)),
    ...list.value.notes.map((seen): Finding => ({ check, state: 'absent', seen })),
  ];
}
