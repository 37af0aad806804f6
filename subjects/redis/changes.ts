import type { Operations } from '../../src/subject/operations.js';
import { buildRedisCall, classifyRedisCommand } from './commands.js';
import type { RedisState } from './state.js';

/**
 * Settings that Medic must not change. They control which files the server overwrites, or could stop Medic from
 * connecting to roll the change back.
 */
const UNSAFE_SETTING =
  /^(dir|dbfilename|append(file|dir)name|logfile|aclfile|port|bind.*|protected-mode|tls-.*|replicaof|slaveof)$/i;

const SERVER_ROLES = ['primary', 'replica', 'unknown'];

/** The Redis commands with which a repair plan can change a runtime setting or make an administrative call. */
export const REDIS_CHANGES: Pick<Operations<RedisState>, 'getSettingAccess' | 'adminCalls'> = {
  getSettingAccess(_, node, name) {
    if (UNSAFE_SETTING.test(name)) return { refusal: `changing ${name} could overwrite files or lock Medic out` };
    // `classifyRedisCommand` does not count `CONFIG GET` as a safe read if it may reveal a password. It accepts only
    // letters and hyphens in a setting name, so replace any digits first, or a harmless name with a digit would be
    // refused.
    if (classifyRedisCommand(['CONFIG', 'GET', name.replaceAll(/\d/g, 'x')], node).kind !== 'read')
      return { refusal: `the setting ${name} may contain a password` };
    return {
      read: buildRedisCall(node, 'CONFIG', 'GET', name),
      parse: (body) => parseSetting(body, name.toLowerCase()),
      write: (value) => buildRedisCall(node, 'CONFIG', 'SET', name, value),
    };
  },
  adminCalls: [
    {
      name: 'unpause-clients',
      description: 'Ends a CLIENT PAUSE early, so that the server processes commands again.',
      roles: SERVER_ROLES,
      call: (node) => buildRedisCall(node, 'CLIENT', 'UNPAUSE'),
    },
    {
      name: 'purge-memory',
      description: 'Asks the allocator to return unused pages to the operating system. No key is changed.',
      roles: SERVER_ROLES,
      call: (node) => buildRedisCall(node, 'MEMORY', 'PURGE'),
    },
  ],
};

/** Parses the reply to `CONFIG GET`, which is a list of names and values or, in RESP3, a map. */
function parseSetting(body: string, name: string): string | null {
  const reply: unknown = JSON.parse(body);
  const [found, value] = Array.isArray(reply) ? reply : (Object.entries(reply ?? {})[0] ?? []);
  return found === name && typeof value === 'string' ? value : null;
}
