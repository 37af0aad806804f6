import type { Call, ShellCall } from '../../domain/diagnosis/query.js';
import { restrictedQuery } from '../classifier.js';
import { findHarm } from '../classifiers/harm.js';
import { findLaunchedCommand } from '../classifiers/launchers.js';
import { type Classification, type ClassificationRules, classify, parseCommand } from '../classify.js';
import { redirectKubectl } from '../kubectl.js';
import { isGitHost } from '../readers/git.js';
import type { FlatArgv } from '../shell/walk.js';
import { type FilterPlan, findPrintedFile, planFilters } from './plan.js';

/**
 * Classifies a call whose text a model may have chosen. A read needs approval if one of its filters could see text that
 * has not been redacted. A step that does lasting harm is left to a person, who may also put it in a playbook.
 *
 * @param runsAs - A `query` has its sources redacted first. A `step` of a plan runs exactly as written.
 */
export function classifyChosenCall(call: Call, rules: ClassificationRules, runsAs: 'query' | 'step'): Classification {
  const sent = runsAs === 'query' ? redirectKubectl(call, rules.toolApis, rules.hosts) : call;
  const found = classify(sent, rules);
  if (call.kind !== 'shell') return found;
  if (sent !== call) return { ...found, parts: found.parts.map((part) => ({ ...part, text: call.command })) };
  if (found.worst.kind === 'mutate' && runsAs === 'step') return refuseHarm(call.command, found, rules);
  if (found.worst.kind !== 'read') return found;
  const plan = planFilters(call.command);
  const why = runsAs === 'step' ? explainUnguardedStep(call, plan) : plan.kind === 'unsupported' && explain(plan);
  if (!why) return found;
  const worst = restrictedQuery(why);
  return { ...found, worst, parts: [...found.parts, { text: call.command, class: worst, code: null }] };
}

function refuseHarm(command: string, found: Classification, rules: ClassificationRules): Classification {
  const isRead = found.worst.kind === 'mutate' && found.worst.query !== undefined;
  if (isRead) return found;
  const commands = addLaunchedCommands(parseCommand(command).commands);
  const harm = commands
    ? findHarm(commands, command, rules.commands)
    : 'the command starts another that Medic cannot see, which may rewrite data';
  if (harm === null) return found;
  const reason = `${harm}. This is not temporary: an operator must do this manually`;
  return { parts: found.parts, worst: { kind: 'forbidden', reason }, code: 'MEDIC_POLICY_FORBIDDEN' };
}

const MAX_LAUNCHERS = 4;

/** Adds what a program such as `runuser` starts. Returns `null` if that cannot be told. */
function addLaunchedCommands(commands: readonly FlatArgv[]): readonly FlatArgv[] | null {
  const all = commands.map((argv) => ({ argv, depth: 0 }));
  for (const { argv, depth } of all) {
    const line = findLaunchedCommand(argv.words);
    if (line === undefined || line === '') continue;
    const launched = line === null || depth >= MAX_LAUNCHERS ? null : parseCommand(line);
    if (!launched || launched.refusals.length > 0) return null;
    for (const one of launched.commands) {
      const inherited = { reads: [...one.reads, ...argv.reads], folder: one.folder ?? argv.folder };
      all.push({ argv: { ...one, ...inherited }, depth: depth + 1 });
    }
  }
  return all.map(({ argv }) => argv);
}

const explain = ({ why }: { readonly why: string }): string => `it may reveal secrets, because ${why}`;

function explainUnguardedStep({ command, host }: ShellCall, plan: FilterPlan): string | null {
  if (plan.kind === 'unsupported') return explain(plan);
  if (plan.kind === 'staged') return 'its filters may reveal secrets, because they see text that has not been redacted';
  if (/\bsudo\b.*\b(\w*cat|g(un)?zip)\b/.test(command))
    return 'it prints a file as root, and a step does not check where a link leads';
  return isGitHost(host) || findPrintedFile(command)
    ? 'it may print a secret file, which only a query would recognise and withhold'
    : null;
}
