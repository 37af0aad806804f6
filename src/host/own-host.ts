import type { Env } from '../util/env.js';
import type { Host } from './host.js';
import { createLocalHost } from './local.js';

/** Name of the machine that Medic runs on, where Ansible plays and deployments are started. */
export const OWN_HOST = 'medic';

/** Tools need these variables of the user who started Medic in order to reach other machines. */
const INHERITED_ENV_VARS = ['HOME', 'USER', 'SSH_AUTH_SOCK'];

/** Besides the home folder and the SSH agent, these tell git how this machine logs in. */
const LOGIN_VARIABLE =
  /^(GIT_(SSH|SSH_COMMAND|ASKPASS|CONFIG_GLOBAL|SSL_\w+)|XDG_CONFIG_HOME|SSL_CERT_\w+|(https?|all|no)_proxy)$/i;

export const pickGitLogin = (env: Env): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value && LOGIN_VARIABLE.test(name) ? [[name, value]] : [])),
  );

export interface OwnHostOptions {
  readonly env: Env;
  /** Folders to search for programs before the user's PATH. */
  readonly first?: readonly string[];
  readonly also?: Readonly<Record<string, string>>;
}

/** Commands get the user's PATH, SSH keys and agent, but nothing else from the user's environment. */
export function createOwnHost({ env, first = [], also }: OwnHostOptions): Host {
  const kept = INHERITED_ENV_VARS.flatMap((name) => (env[name] === undefined ? [] : [[name, env[name]]]));
  const path = [...first, env.PATH || '/usr/bin:/bin'].join(':');
  return createLocalHost({ name: OWN_HOST, path, env: { ...Object.fromEntries(kept), ...also } });
}
