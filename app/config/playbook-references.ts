import { parsePlaybookYaml } from '../../src/config/services-key.js';
import { readConfigText } from '../../src/config/yaml-file.js';
import type { YamlPath } from '../../src/config/yaml-source.js';
import { type Finding, fix } from '../../src/domain/finding.js';
import { type LoadedPlaybook, readPlaybooks } from '../../src/playbooks/load.js';
import { badDeploy } from '../../src/source/candidates.js';
import { findClosestMatch } from '../../src/util/closest.js';
import { findKnownType, getSubjectType } from '../../subjects/registry.js';
import { loadSubjectChecks } from './checks.js';
import type { FleetSubject } from './subject.js';

/** Finds playbooks that could never be proposed, because `subjects` or `cures` has an unknown name. */
export async function checkPlaybookReferences(
  subjects: readonly FleetSubject[],
  configFile: string | null,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  // Several services may share a playbook folder, so a playbook's cause only has to exist for one of those services.
  for (const folder of new Set(subjects.flatMap(({ playbooks }) => playbooks ?? []))) {
    const users = subjects.filter(({ playbooks }) => playbooks === folder);
    const causes = (await Promise.all(users.map((subject) => listCauses(subject, configFile)))).flat();
    const types = users.map(({ type }) => type);
    // The code that uses the playbooks reports those that fail to load.
    for (const playbook of (await readPlaybooks(folder)).playbooks)
      for (const { path, message } of listProblems(playbook, types, causes)) {
        const { file } = playbook;
        const { text } = await readConfigText(file);
        const source = parsePlaybookYaml({ path: file, text });
        const { line, column } = source.getPosition(path);
        const key = String(source.getWrittenPath(path)[0]);
        findings.push(fix(playbook.name, `${file}:${line}:${column}  \`${key}\` ${message}`));
      }
  }
  return findings;
}

async function listCauses(subject: FleetSubject, configFile: string | null): Promise<readonly string[]> {
  const type = getSubjectType(subject.type);
  const [{ modes }, { checks }] = await Promise.all([
    type.describe(),
    loadSubjectChecks({ type, subject }, configFile),
  ]);
  return [...modes, badDeploy, ...checks].map(({ id }) => id);
}

function listProblems(
  { subjects, cures, probe }: LoadedPlaybook,
  types: readonly string[],
  causes: readonly string[],
): { readonly path: YamlPath; readonly message: string }[] {
  if (!subjects.some((type) => types.includes(type)))
    return subjects
      .filter((type) => !findKnownType(type))
      .map((type) => ({
        path: ['subjects', subjects.indexOf(type)],
        message: `lists \`${type}\`, which is not a service type such as \`${types[0]}\`.`,
      }));
  // A playbook with a probe (its own test for a fault) defines a new cause, so there is no cause name to look up.
  if (probe) return [];
  // `causes` covers only the types of the services that use this playbook folder. If the playbook also lists another
  // service type, skip validating `cures`, because it may name a cause of that other type.
  if (!subjects.every((type) => types.includes(type))) return [];
  return cures
    .filter((cause) => !causes.includes(cause))
    .map((cause) => {
      const closest = findClosestMatch(cause, causes);
      const message = `lists \`${cause}\`, which is neither a known cause nor the ID of a YAML check.${closest ? ` Did you mean \`${closest}\`?` : ''}`;
      return { path: ['cures', cures.indexOf(cause)], message };
    });
}
