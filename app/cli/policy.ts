import { loadPolicyCases, type PolicyCase } from '../../src/config/policy-cases.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import type { CommandClass } from '../../src/policy/classifier.js';
import type { Classification } from '../../src/policy/classify.js';
import { explainCommandClass } from '../../src/policy/display.js';
import { classifyChosenCall } from '../../src/policy/filters/chosen-call.js';
import { loadOfflineRules, type OfflineRules } from '../config/offline-rules.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

/** Implements `medic policy explain`. Shows how policy classifies each part of a command, without running it. */
export async function explainCommand(
  command: string,
  { host: asked, json, ...where }: CliOptions & { readonly host?: string },
  screen: Screen,
): Promise<number> {
  const { host, rules } = (await loadRules(where))(asked);
  const found = classifyCommand(command, { host, rules });
  const parts = found.parts.map((part) => ({
    command: part.text,
    class: getClassName(part.class),
    effect: part.isRoutine && 'routine',
    reason: part.isRoutine ? ROUTINE_REASON : explainCommandClass(part.class),
  }));
  const { effect, reason = explainCommandClass(found.worst) } = found;
  const whole = { class: getClassName(found.worst), effect, reason };
  if (json) printJson(screen, 'policy', { command, host, ...whole, parts });
  else {
    const rows = parts.map((part) => [part.class, part.command, part.reason]);
    if (effect === 'destructive') rows.push([effect, toOneLine(command, 200), reason]);
    printTable(screen, { heads: ['CLASS', 'PART', 'REASON'], rows, cut: ['PART'] });
    if (screen.isTty)
      screen.out(`\non ${host}: ${CLASS_DESCRIPTIONS[effect && effect !== 'unknown' ? effect : whole.class]}`);
  }
  return EXIT.ok;
}

/** Implements `medic policy test`. Runs a team's policy test cases and exits with 3 on any mismatch. */
export async function testPolicy(file: string, { json, ...where }: CliOptions, screen: Screen): Promise<number> {
  const cases = await loadPolicyCases(file);
  const rulesOn = await loadRules(where);
  const mismatches = cases.flatMap((one) => findMismatch(one, rulesOn(one.host)));
  if (json) printJson(screen, 'policy-test', { cases: cases.length, mismatches });
  else {
    for (const { line, command, expect, class: seen, reason } of mismatches) {
      screen.out(
        `${file}:${line}  ${toOneLine(command, 200)}  expected ${expect.join(' or ')}, got ${seen}: ${reason}`,
      );
    }
    screen.out(`${formatCountWithNoun(cases.length, 'case')}, ${formatCountWithNoun(mismatches.length, 'mismatch')}`);
  }
  return mismatches.length > 0 ? EXIT.findings : EXIT.ok;
}

const loadRules = ({ home, config }: CliOptions) => loadOfflineRules({ home, config: resolveConfigFile(config) });

interface CommandFinding extends Classification {
  /** Divides the class `mutate` by what would become of the command as a free-form step. */
  readonly effect?: 'routine' | 'destructive' | 'unknown';
  readonly reason?: string;
}

const ROUTINE_REASON = 'the command is a change that is listed as routine';

function classifyCommand(command: string, { host, rules }: OfflineRules): CommandFinding {
  const call = { kind: 'shell', host, command } as const;
  const found = classifyChosenCall(call, rules, 'query');
  if (found.worst.kind !== 'mutate') return found;
  const { worst, isRoutine } = classifyChosenCall(call, rules, 'step');
  if (worst.kind === 'forbidden') return { ...found, effect: 'destructive', reason: worst.reason };
  if (isRoutine) return { ...found, effect: 'routine', reason: ROUTINE_REASON };
  return found.worst.influence.unknown ? { ...found, effect: 'unknown' } : found;
}

function findMismatch({ line, command, expect }: PolicyCase, rules: OfflineRules) {
  const found = classifyCommand(command, rules);
  const { effect, reason = getClassificationReason(found) } = found;
  const seen = getClassName(found.worst);
  return expect.some((one) => one === seen || one === effect)
    ? []
    : [{ line, command, expect, class: seen, effect, reason }];
}

/** Explains a command line's classification, using the part of the command line that determined it. */
function getClassificationReason({ parts, worst }: Classification): string {
  const part = parts.find((one) => one.class.kind === worst.kind);
  return part ? `${explainCommandClass(part.class)} (${part.text})` : explainCommandClass(worst);
}

/** Commands that touch Medic itself are shown as forbidden. */
const getClassName = ({ kind }: CommandClass): 'read' | 'mutate' | 'forbidden' =>
  kind === 'self' ? 'forbidden' : kind;

const CLASS_DESCRIPTIONS = {
  read: 'read-only: the command runs without approval',
  mutate: 'not read-only: the command runs only as a step of an approved or pre-approved plan',
  routine: 'routine: as a step of a plan, the command needs one approver, unless `routineApprovers` is 2',
  destructive: 'destructive: the command is left to a person, unless it is in one of your playbooks',
  forbidden: 'forbidden, even with approval',
} as const;
