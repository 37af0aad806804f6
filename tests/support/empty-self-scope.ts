import type { SelfScope } from '../../src/policy/classifiers/self.js';

/** An empty self-protection scope, for tests that do not concern Medic's own resources. */
export const EMPTY_SELF_SCOPE: SelfScope = { paths: [], endpoints: [], programs: [], pids: [] };
