import { type DeployRule, findDeployRule } from '../../domain/agents/deploy-rule.js';
import type { DeployCriteria } from '../../domain/agents/objective.js';
import { instant } from '../../domain/ids.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { InputFile } from '../input-file.js';
import { parseJsonOrYaml, readDeploy, readObjectives } from './deploy.js';

/** The window on each side of the deploy, for objectives from the input files instead of medic.yaml. */
const DEFAULT_WINDOW_MS = 30 * 60_000;
/** Maximum time to wait for measurements, in case the deploy is dated in the future or a clock is wrong. */
const MAX_WAIT_MS = 60 * 60_000;

/**
 * Determines what to measure for a deploy. Objectives supplied with the deploy take precedence over those in
 * medic.yaml.
 *
 * @returns `null` if there are no objectives, the deploy reports that it failed, or the input already includes
 *   measurements.
 */
export function getDeployCriteria(
  inputFiles: readonly InputFile[],
  { rules, now }: { readonly rules: readonly DeployRule[]; readonly now: number },
): DeployCriteria | null {
  const files = inputFiles.map((one) => parseJsonOrYaml(one, parseJsonOrUndefined(one.text)));
  const deploy = files.map(readDeploy).find((found) => found !== null);
  const given = files.flatMap((one) => readObjectives(one) ?? []);
  const isMeasured = files.some((one) => readDeploy(one) === null && readObjectives(one) === null);
  if (!deploy || deploy.hasFailed || isMeasured) return null;
  const rule = given.length > 0 ? { objectives: given, afterMs: DEFAULT_WINDOW_MS } : findDeployRule(deploy, rules);
  if (!rule) return null;
  const { afterMs, objectives, subject } = rule as DeployRule;
  return {
    from: instant(deploy.at - afterMs),
    until: instant(Math.min(deploy.at + afterMs, now + MAX_WAIT_MS)),
    objectives: objectives.slice(0, MAX_OBJECTIVES),
    ...(subject !== undefined && { subject }),
  };
}

/** Maximum number of objectives per deploy, because each one needs its own query. */
const MAX_OBJECTIVES = 20;
