import { isAbsolute, join } from 'node:path';
import type { Env } from '../../src/util/env.js';

/** Returns the folder in the user's cache for Medic's private Ansible installation and its copies of Ansible plays. */
export function playbookCache({ XDG_CACHE_HOME = '', HOME = '/' }: Env): string {
  return join(isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : join(HOME, '.cache'), 'medic', 'ansible');
}

export const getPrivateAnsibleFolder = (env: Env): string => join(playbookCache(env), 'core');
