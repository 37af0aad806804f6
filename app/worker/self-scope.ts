import { getClassifierRules, type SubjectContext } from '../../activities/subject-context.js';
import type { Call } from '../../src/domain/diagnosis/query.js';
import { JOURNAL_DIR } from '../../src/host/ssh.js';
import type { SelfScope } from '../../src/policy/classifiers/self.js';
import { evaluateQueryPolicy } from '../../src/policy/evaluate.js';
import type { WorkerSettings } from './settings.js';

/** Lists what no command may touch: Medic's own files, ports and programs, and this process. */
export const buildSelfScope = ({
  ownPaths,
  address,
  metricsPort,
  web,
}: Pick<WorkerSettings, 'ownPaths' | 'address' | 'metricsPort' | 'web'>): SelfScope => ({
  paths: [...ownPaths, `/${JOURNAL_DIR}`],
  endpoints: [address, `127.0.0.1:${metricsPort}`, ...(web ? [`${web.listen.host}:${web.listen.port}`] : [])],
  programs: ['medic', 'temporal', 'labd'],
  pids: [process.pid, process.ppid],
});

/** Returns the reason the read-only policy rejects a query, or `null` if the query may run. */
export const createReadOnlyCheck =
  (self: SelfScope) =>
  (context: SubjectContext, call: Call): string | null => {
    const verdict = evaluateQueryPolicy(call, getClassifierRules(context, self));
    return verdict.kind === 'read' ? null : `${verdict.code ?? verdict.kind}: ${verdict.reason}`;
  };
