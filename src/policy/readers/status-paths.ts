/*
 * Some servers act on a GET, or answer one with secrets or customer data. If Medic does not know a server, it therefore
 * goes by the words in the path: one must be a usual name for a status page, and none may suggest either harm.
 */

const toWordPattern = (words: string): RegExp => new RegExp(`^(${words.trim().split(/\s+/).join('|')})$`);

const STATUS_WORD = toWordPattern(`
  health\\w* ready\\w* readiness live[z]? liveness alive ping up heartbeat status(z|es)? stats? statistics metrics varz
  version buildinfo info overview leader primary replica peers members ring cluster nodes? cat
  targets alerts rules silences query series labels? traces? services queues connectors tasks lag`);

const RISKY_WORD = toWordPattern(`
  set put add create update edit write delete del remove drop purge clear clean\\w* reset flush evict invalidate refresh
  start stop restart reload shutdown quit\\w* kill abort cancel pause resume drain enable disable toggle fail\\w* down leave
  join promote demote switch\\w* force\\w* run exec\\w* eval trigger invoke retry rotate compact gc backup snapshot restore
  rebalance reindex sync migrate maintenance action cmd command op do q sql jolokia pprof heapdump dump
  secrets? tokens? credentials? passwords? keys? kv env\\w* vars configs? configprops flags auth acl users? sessions? self`);

/** Searches of traces and dashboards. Elsewhere, a search returns the application's data. */
const MONITORING_SEARCH = /^\/api\/(v\d\/)?search(\/tags?\b.*)?$/;

/** A query in PromQL or LogQL can only read, whatever words it has. */
const METRICS_QUERY = /\/api\/v1\/(query|query_range|series)$/;

export function isStatusPath(target: string): boolean {
  const [path = ''] = target.split('?');
  if (/%|\.\./.test(path)) return false;
  const checked = METRICS_QUERY.test(path) ? path : target;
  if (checked.includes('%') || splitWords(checked).some((word) => RISKY_WORD.test(word))) return false;
  // A parameter can turn a status page into an action or a query of data, as with `/?query=`.
  if (path === '/') return target === '/' || target === '/?pretty';
  return MONITORING_SEARCH.test(path) || splitWords(path).some((word) => STATUS_WORD.test(word));
}

const splitWords = (text: string): readonly string[] =>
  text
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z\d]+/);
