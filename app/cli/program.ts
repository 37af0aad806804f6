import { Command } from '@commander-js/extra-typings';
import { addAgentCommands } from './commands/agent.js';
import { addChaosCommands } from './commands/chaos.js';
import { addCompletionCommands } from './commands/completion.js';
import { addControlCommands } from './commands/control.js';
import { addDecisionCommands } from './commands/decision.js';
import { addEvalCommands } from './commands/eval.js';
import { addIdentityCommands } from './commands/identity.js';
import { addKnowledgeCommands } from './commands/knowledge.js';
import { addLabCommands } from './commands/lab.js';
import { addLifecycleCommands } from './commands/lifecycle.js';
import { addMaintenanceCommands } from './commands/maintenance.js';
import type { CommandDeps } from './commands/options.js';
import { addPlaybookCommands } from './commands/playbook.js';
import { addPolicyCommands } from './commands/policy.js';
import { addPromptCommands } from './commands/prompts.js';
import { addReadOnlyCommands } from './commands/read-only.js';
import { addWhatIfCommands } from './commands/whatif.js';
import { MEDIC } from './format-command.js';
import { VERSION } from './version.js';

/** Help footer with information that applies to all commands. */
const HELP_FOOTER = `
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
export function createProgram(deps: CommandDeps): Command {
  const { screen } = deps;
  const program = new Command('medic')
    .description('On-call operator for stateful services')
    .version(VERSION)
    // The caller prints errors, with an error code.
    .configureOutput({ writeOut: (text) => screen.out(text.trimEnd()), outputError: () => {} })
    .helpCommand(false)
    .addHelpText('after', HELP_FOOTER)
    .showSuggestionAfterError()
    .exitOverride();
  addLifecycleCommands(program, deps);
  addReadOnlyCommands(program, deps);
  addAgentCommands(program, deps);
  addPolicyCommands(program, deps);
  addPlaybookCommands(program, deps);
  addKnowledgeCommands(program, deps);
  addPromptCommands(program, deps);
  addWhatIfCommands(program, deps);
  addDecisionCommands(program, deps);
  addControlCommands(program, deps);
  addIdentityCommands(program, deps);
  addMaintenanceCommands(program, deps);
  addLabCommands(program, deps);
  addChaosCommands(program, deps);
  addEvalCommands(program, deps);
  addCompletionCommands(program, deps);
  return program as unknown as Command;
}

/** `./medic chaos inject` */
export const getCommandPath = (verb: Command): string =>
  verb.parent ? `${getCommandPath(verb.parent as unknown as Command)} ${verb.name()}` : MEDIC;
