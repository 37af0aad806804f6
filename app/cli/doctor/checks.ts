import { formatMistake, isShipped, listEnabledChecks } from '../../../src/checks/definition.js';
import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { getOwnerName, listCheckOwners, loadSubjectChecks } from '../../config/checks.js';
import type { FleetSubject } from '../../config/subject.js';

export async function checkFindings(subjects: readonly FleetSubject[], configFile: string | null): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const owner of configFile === null ? [] : listCheckOwners(subjects)) {
    const name = `${getOwnerName(owner)} checks`;
    const set = await loadSubjectChecks(owner, configFile);
    const count = listEnabledChecks(set).filter((check) => !isShipped(check)).length;
    if (count > 0) findings.push(ok(name, `${formatCountWithNoun(count, 'YAML check')} loaded`));
    findings.push(...set.mistakes.map((mistake) => fix(name, formatMistake(mistake))));
  }
  return findings;
}
