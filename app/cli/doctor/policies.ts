import { existsSync } from 'node:fs';
import type { KnownNames } from '../../../src/config/check-names.js';
import { loadPolicy } from '../../../src/config/policy.js';
import { type Finding, ok } from '../../../src/domain/finding.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { type Autonomy, getEffectiveAutonomy } from '../../../src/policy/policy-file.js';
import { watchesEstate } from '../../config/implicit-subjects.js';
import type { MedicConfig } from '../../config/medic.js';
import { checkFile } from './files.js';

/** Names the policy that applies to each service. The lab's applies only if the lab is watched. */
export async function policyFindings(
  { subjects, hosts, tools, authority }: MedicConfig,
  labPolicyFile: string,
  known: KnownNames,
): Promise<Finding[]> {
  if (!watchesEstate({ subjects, hosts, tools }))
    return checkFile(
      'policy',
      () => loadPolicy(labPolicyFile, known),
      ({ sha256 }) => `${sha256.slice(0, 12)} policies/lab.yaml`,
    );
  const each = subjects.map(({ name, policy: file, autonomy: own }) => {
    const autonomy = getEffectiveAutonomy(own, authority.autonomy[name]);
    if (file === undefined) return [ok(`${name} policy`, `no policy file; ${describeEffect(autonomy, 0)}`)];
    // The medic.yaml check reports a missing file.
    if (!existsSync(file)) return [];
    return checkFile(
      `${name} policy`,
      () => loadPolicy(file, known),
      ({ policy }) =>
        `${file}; ${describeEffect(getEffectiveAutonomy(policy.autonomy, autonomy), policy.preApproved.length)}`,
    );
  });
  return (await Promise.all(each)).flat();
}

function describeEffect(autonomy: Autonomy, preApprovals: number): string {
  const effects: Record<Autonomy, string> = {
    observe: 'no repair runs',
    ask: 'every repair needs approval',
    playbooks: formatCountWithNoun(preApprovals, 'pre-approval'),
  };
  return `autonomy ${autonomy}: ${effects[autonomy]}`;
}
