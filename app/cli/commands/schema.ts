import { Argument } from '@commander-js/extra-typings';
import { EXIT } from '../exit-codes.js';
import { type CommandDeps, configOption, type ParentCommand } from './options.js';

export function addSchemaCommand(parent: ParentCommand, { screen, done }: CommandDeps): void {
  parent
    .command('schema')
    .description('Print the JSON Schema of medic.yaml, a checks file or a playbook, for an editor')
    .addArgument(new Argument('<file>', 'the kind of file').choices(['medic', 'checks', 'playbook'] as const))
    .addOption(configOption())
    .action(async (name, { config }) => {
      const { loadJsonSchema } = await import('../../config/json-schema.js');
      const { resolveConfigFile } = await import('../config-file.js');
      screen.out(JSON.stringify(await loadJsonSchema(name, resolveConfigFile(config)), null, 2));
      done(EXIT.ok);
    });
}
