import { Command } from '@commander-js/extra-typings';
import { addAgentVerbs } from './commands/agent.js';
import { addChaosVerbs } from './commands/chaos.js';
import { addCompletionVerbs } from './commands/completion.js';
import { addDecidingVerbs } from './commands/deciding.js';
import { addEvalVerbs } from './commands/eval.js';
import { addIdentityVerbs } from './commands/identity.js';
import { addKnowledgeVerbs } from './commands/knowledge.js';
import { addLabVerbs } from './commands/lab.js';
import { addMaintenanceVerbs } from './commands/maintenance.js';
import type { VerbDeps } from './commands/options.js';
import { addPlaybookVerbs } from './commands/playbook.js';
import { addPolicyVerbs } from './commands/policy.js';
import { addPromptVerbs } from './commands/prompts.js';
import { addReadingVerbs } from './commands/reading.js';
import { addRunningVerbs } from './commands/running.js';
import { addSayingVerbs } from './commands/saying.js';
import { addWhatIfVerbs } from './commands/whatif.js';
import { MEDIC } from './typed-command.js';
import { VERSION } from './version.js';

/** Help footer with information that applies to all commands. */
const FOOT = `
Options of a verb: ${MEDIC} help VERB
A ticket is \`tikv/42\`, or \`42\` while there is one subject.

Environment:
  MEDIC_HOME         folder of this Medic, instead of --home
  MEDIC_CONFIG       its medic.yaml, instead of --config
  MEDIC_IDENTITY     file of the key that signs your answers
  ANTHROPIC_API_KEY  lets Claude reason; ANTHROPIC_BASE_URL is honoured
  MEDIC_LOG          level of the worker's log
  MEDIC_DEBUG        with the stack of an unexpected error
  NO_COLOR           no colours
  TEMPORAL_CLI_PATH  the Temporal CLI to be used
  MEDIC_METRICS_HOST address that /metrics is served on, instead of 127.0.0.1

Exit codes: 0 done, 1 failure, 2 not understood, 3 findings, 4 nothing answers,
5 denied by policy, 6 not remediated, 8 a person is waited for, 130 interrupted. More: docs/cli.md`;

/**
 * Registers all commands. Parsing is separate from execution, so each command is a function of its options and a
 * screen.
 */
export function createProgram(deps: VerbDeps): Command {
  const { screen } = deps;
  const program = new Command('medic')
    .description('On-call operator for stateful services')
    .version(VERSION)
    // The caller prints errors, with an error code.
    .configureOutput({ writeOut: (text) => screen.out(text.trimEnd()), outputError: () => {} })
    .helpCommand(false)
    .addHelpText('after', FOOT)
    .showSuggestionAfterError()
    .exitOverride();
  addRunningVerbs(program, deps);
  addReadingVerbs(program, deps);
  addAgentVerbs(program, deps);
  addPolicyVerbs(program, deps);
  addPlaybookVerbs(program, deps);
  addKnowledgeVerbs(program, deps);
  addPromptVerbs(program, deps);
  addWhatIfVerbs(program, deps);
  addDecidingVerbs(program, deps);
  addSayingVerbs(program, deps);
  addIdentityVerbs(program, deps);
  addMaintenanceVerbs(program, deps);
  addLabVerbs(program, deps);
  addChaosVerbs(program, deps);
  addEvalVerbs(program, deps);
  addCompletionVerbs(program, deps);
  return program as unknown as Command;
}

/** `./medic chaos inject` */
export const pathOf = (verb: Command): string =>
  verb.parent ? `${pathOf(verb.parent as unknown as Command)} ${verb.name()}` : MEDIC;
