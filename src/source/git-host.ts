import { MedicError } from '../domain/errors.js';
import { EMPTY_OUTCOME, type Host } from '../host/host.js';
import { createLocalHost } from '../host/local.js';
import { SOURCE_HOST } from '../policy/readers/git.js';
import { openRepositoryView, type RepositoryView } from './view.js';

/** These stop git from reading machine-wide configuration, prompting, writing files or using the network. */
const ISOLATED_GIT_ENV = {
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_ATTR_NOSYSTEM: '1',
  GIT_PAGER: 'cat',
  GIT_TERMINAL_PROMPT: '0',
  GIT_OPTIONAL_LOCKS: '0',
  GIT_NO_LAZY_FETCH: '1',
  GIT_ALLOW_PROTOCOL: 'none',
};

export interface GitHostOptions {
  readonly repository: string;
  /** The folder in which Medic creates its read-only view of the repository. */
  readonly dir: string;
  readonly path: string;
}

/** While the repository is missing, commands return a failure. They start working as soon as it appears. */
export function createGitHost({ repository, dir, path }: GitHostOptions): Host {
  const host = createLocalHost({ name: SOURCE_HOST, path, cwd: dir, env: { ...ISOLATED_GIT_ENV, GIT_DIR: dir } });
  let view: Promise<RepositoryView> | null = null;
  const ready = async (): Promise<string | null> => {
    try {
      view ??= openRepositoryView(repository, dir);
      await (await view).refresh();
      return null;
    } catch (error) {
      view = null;
      return error instanceof MedicError ? error.message : `${repository} cannot be read: ${(error as Error).message}`;
    }
  };
  return {
    name: SOURCE_HOST,
    async run(request, signal) {
      const failure = await ready();
      return failure === null ? host.run(request, signal) : { ...EMPTY_OUTCOME, failure };
    },
  };
}
