import type { Call } from '../domain/diagnosis/query.js';

export const KUBECTL_PATH = '/kubectl';

/** Where there is no host to run `kubectl` on, the `kubernetes` tool answers it. Any other call is returned as it is. */
export function redirectKubectl(call: Call, apis: readonly string[] = [], hosts: Iterable<string> = []): Call {
  if (call.kind !== 'shell' || !apis.includes('kubernetes') || [...hosts].includes(call.host)) return call;
  const path = `${KUBECTL_PATH}?${new URLSearchParams({ command: call.command })}`;
  return /(^|[;&|(]|sudo|^watch [\w .-]*)\s*kubectl\b/.test(call.command)
    ? { kind: 'http', api: 'kubernetes', method: 'GET', path }
    : call;
}
