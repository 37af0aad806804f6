import { Command } from '@commander-js/extra-typings';
import { addAgentCommands } from './commands/agent.js';
import { addAuthCommands } from './commands/auth.js';
import { addChangeCommands } from './commands/change.js';
import { addCheckCommands } from './commands/check.js';
import { addCompletionCommands } from './commands/completion.js';
import { addConfigCommands } from './commands/config.js';
import { addHistoryCommands } from './commands/history.js';
import { addKnowledgeCommands } from './commands/knowledge.js';
import { addLabCommands } from './commands/lab.js';
import { addLifecycleCommands } from './commands/lifecycle.js';
import { addOnCallCommands } from './commands/on-call.js';
import type { CommandDeps } from './commands/options.js';
import { addPlaybookCommands } from './commands/playbook.js';
import { addPolicyCommands } from './commands/policy.js';
import { addServerCommands } from './commands/server.js';
import { addServiceCommands } from './commands/service.js';
import { addTicketCommands } from './commands/ticket.js';
import { formatHelp } from './help.js';
import { VERSION } from './version.js';

export function createProgram({ screen, done }: Omit<CommandDeps, 'run'>): Command {
  const run: CommandDeps['run'] =
    (load) =>
    async (...args) => {
      // Commander passes the command itself last. The screen takes its place.
      const implementation = await load();
      done(await implementation(...(args.with(-1, screen) as Parameters<typeof implementation>)));
    };
  const deps = { screen, done, run };
  const program = new Command('medic')
    .version(VERSION)
    // Suppress Commander's error output, because the caller prints errors with a Medic error code.
    .configureOutput({ writeOut: (text) => screen.out(text.trimEnd()), outputError: () => {} })
    .helpCommand(false)
    .configureHelp({ formatHelp })
    .showSuggestionAfterError()
    .exitOverride();
  // Help lists commands in this order.
  addOnCallCommands(program, deps);
  addLifecycleCommands(program, deps);
  addTicketCommands(program, deps);
  addServiceCommands(program, deps);
  addChangeCommands(program, deps);
  addHistoryCommands(program, deps);
  addLabCommands(program, deps);
  addServerCommands(program, deps);
  addAuthCommands(program, deps);
  addCheckCommands(program, deps);
  addPlaybookCommands(program, deps);
  addKnowledgeCommands(program, deps);
  addPolicyCommands(program, deps);
  addAgentCommands(program, deps);
  addConfigCommands(program, deps);
  addCompletionCommands(program, deps);
  return program as unknown as Command;
}
