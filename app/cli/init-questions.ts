import { existsSync } from 'node:fs';
import { listDiscoveryOptions } from './discovery-options.js';
import { listTemplates } from './init-files.js';
import type { Prompter } from './prompter.js';
import type { Screen } from './screen.js';

/** One option of `medic init` that says where the service is. */
export interface InitSource {
  readonly flag: string;
  readonly value: string;
}

interface Choice {
  readonly flag: string;
  readonly label: string;
  /** Asks for the option's value. If omitted, the value is `usual`. */
  readonly question?: string;
  readonly usual?: string;
}

const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

async function listChoices(): Promise<readonly Choice[]> {
  const templates = (await listTemplates()).join(', ');
  return [
    { flag: 'host', label: 'The services on this machine', usual: 'local' },
    { flag: 'host', label: 'The services on another host, over SSH', question: 'Host, as [USER@]HOST[:PORT]' },
    ...listDiscoveryOptions('observe').map(({ type, flag, what }) => ({
      flag,
      label: `${type.title}, by its address`,
      question: what,
    })),
    {
      flag: 'compose',
      label: 'A Docker Compose project',
      question: 'Compose file or project name',
      usual: COMPOSE_FILES.find((file) => existsSync(file)),
    },
    { flag: 'kube', label: 'A service in Kubernetes', question: 'NAMESPACE or NAMESPACE/NAME' },
    { flag: 'template', label: `A template to fill in: ${templates}`, question: `Template (${templates})` },
    { flag: 'inventory', label: 'The hosts of an Ansible inventory', question: 'Inventory file or folder' },
    { flag: 'prometheus', label: 'Whatever your Prometheus alerts on', question: 'Prometheus URL' },
  ];
}

/** Returns `null` if the user cancels. */
export async function askForSource(prompter: Prompter, screen: Screen): Promise<InitSource | null> {
  const choices = await listChoices();
  screen.err('What should Medic monitor? It only reads, and changes nothing there.');
  for (const [index, { label }] of choices.entries()) screen.err(`  ${index + 1}  ${label}`);
  for (;;) {
    const typed = await prompter.ask(`Choose 1 to ${choices.length} [1]: `);
    if (typed === null) return null;
    const choice = choices[Number(typed || '1') - 1];
    if (!choice) continue;
    const value = await askForValue(choice, prompter);
    return value === null ? null : { flag: choice.flag, value };
  }
}

async function askForValue({ question, usual = '' }: Choice, prompter: Prompter): Promise<string | null> {
  if (question === undefined) return usual;
  for (;;) {
    const typed = await prompter.ask(`${question}${usual && ` [${usual}]`}: `);
    if (typed === null) return null;
    if (typed || usual) return typed || usual;
  }
}
