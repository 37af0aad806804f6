import { readFile, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import pTimeout from 'p-timeout';
import { allFaults } from '../../chaos/labs.js';
import { createArchive } from '../../src/evidence/archive.js';
import { readInstance } from '../instance/process/instance.js';

/** Maximum number of archived tickets to offer. More would scroll off the screen. */
const MAX_ARCHIVED_TICKETS = 50;
const MAX_CONFIG_BYTES = 1_000_000;
const TEMPORAL_TIMEOUT_MS = 2_000;

/**
 * Lists the values that a shell can offer for an argument or option.
 *
 * @param name - As in the help text, such as `ticket` or `service`.
 * @param words - The command line so far, which can name a home directory and a medic.yaml.
 */
export async function listValues(name: string, words: readonly string[]): Promise<readonly string[]> {
  const home = findPathOption(words, '--home') || process.env.MEDIC_HOME || '.medic';
  const config = findPathOption(words, '--config') || process.env.MEDIC_CONFIG || 'medic.yaml';
  if (name.includes('ticket')) return listTicketIds(home);
  if (name === 'service') return listServices(home, config);
  return name === 'fault' ? (await allFaults()).map((fault) => fault.name) : [];
}

/** The shell has not yet unquoted or expanded the typed words. */
function findPathOption(words: readonly string[], flag: string): string {
  const parts = words.flatMap((word) => (word.startsWith(`${flag}=`) ? [flag, word.slice(flag.length + 1)] : [word]));
  const at = parts.indexOf(flag);
  return at < 0 ? '' : (parts[at + 1] ?? '').replaceAll(/["'\\]/g, '').replace(/^~(?=\/|$)/, homedir());
}

async function listTicketIds(home: string): Promise<string[]> {
  const [open, archived] = await Promise.all([listRunning(home, 'ticket'), createArchive({ home }).ids()]);
  return [...new Set([...open, ...archived.slice(-MAX_ARCHIVED_TICKETS).reverse()])];
}

async function listServices(home: string, config: string): Promise<string[]> {
  const lists = await Promise.all([listRunning(home, 'desk'), listConfiguredServices(config).catch(() => [])]);
  return [...new Set(lists.flat())].sort();
}

/**
 * Reads only the names, because loading medic.yaml in full would run its plug-ins, and Tab must not run code from the
 * current directory. Bash inserts a completion unquoted, so anything but a plain name is left out.
 */
async function listConfiguredServices(config: string): Promise<string[]> {
  const file = await stat(config);
  if (!file.isFile() || file.size > MAX_CONFIG_BYTES) return [];
  const { parse } = await import('yaml');
  const { services, subjects } = parse(await readFile(config, 'utf8'));
  const entries: readonly { name?: unknown }[] = services ?? subjects ?? [];
  return entries.flatMap(({ name }) => (typeof name === 'string' && /^\w[\w-]*$/.test(name) ? [name] : []));
}

/** Lists the names of the running workflows of one type, or nothing if Temporal does not answer in time. */
function listRunning(home: string, type: 'ticket' | 'desk'): Promise<string[]> {
  const list = async () => {
    const instance = readInstance({ home });
    const { connectClient } = await import('../client/connection.js');
    const { client, connection } = await connectClient(instance);
    const query = `WorkflowType = "${type}" AND ExecutionStatus = "Running"`;
    const names: string[] = [];
    for await (const { workflowId } of client.workflow.list({ query })) names.push(workflowId.slice(type.length + 1));
    await connection.close();
    return names;
  };
  return pTimeout(list(), { milliseconds: TEMPORAL_TIMEOUT_MS }).catch(() => []);
}
