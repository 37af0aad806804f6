import type { SelfScope } from '../../src/policy/classifiers/self.js';

/** Marks no paths, endpoints or processes as Medic's own, for tests that do not need them protected. */
export const EMPTY_SELF_SCOPE: SelfScope = { paths: [], endpoints: [], programs: [], pids: [] };
